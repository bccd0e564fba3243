<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- One event is one line, whatever strangers' text is in it: control characters are shown as ?, and what follows of an
           exception's text is indented. -->
      <pattern>time=%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} level=%level thread=%thread logger=%logger{0} %replace(%message){'[\p{C}\u2028\u2029]','?'}%n%replace(%exception){'\n(?=\S)','$0  '}%nopex</pattern>
    </encoder>
  </appender>
  <logger name="io.helidon" level="WARN"/>
  <!-- What it cannot bind is said in one sentence by the node. -->
  <logger name="io.helidon.webserver.LoomServer" level="OFF"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Who changed what is told whatever `log-level` is. -->
  <logger name="audit" level="INFO"/>
  <root level="${TRIJET_LOG_LEVEL:-INFO}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
