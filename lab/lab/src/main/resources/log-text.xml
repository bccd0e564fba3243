<!-- SPDX-License-Identifier: Apache-2.0 -->
<included>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- One event is one line, whatever strangers' text is in it: control characters are shown as ?, and what follows of an
           exception's text is indented. -->
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %replace(%message){'[\p{C}\u2028\u2029]','?'}%n%replace(%exception){'\n(?=\S)','$0  '}%nopex</pattern>
    </encoder>
  </appender>
</included>
