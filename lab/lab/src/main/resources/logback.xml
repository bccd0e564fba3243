<!-- SPDX-License-Identifier: Apache-2.0 -->
<configuration>
  <!-- The nodes that the lab starts have the same variable. -->
  <include resource="log-${TRIJET_LOG_FORMAT:-text}.xml"/>
  <logger name="io.helidon" level="WARN"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
