<!-- SPDX-License-Identifier: Apache-2.0 -->
<included>
  <!-- With the fields that nodes have (LogEncoders). -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMarkers>false</withMarkers>
      <withMDC>false</withMDC>
      <withKVPList>false</withKVPList>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
</included>
