<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- What the parts under attack log is for operators, and there would be millions of lines of it. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
