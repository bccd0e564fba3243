<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>entrance</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>session</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId><version>${netty.version}</version></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>${netty.version}</version>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency>
      <groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId>
      <exclusions>
        <!-- Exemplars from OpenTelemetry's traces, which a node does not have. -->
        <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-tracer-otel</artifactId></exclusion>
        <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-tracer-otel-agent</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency>
      <groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId>
      <exclusions>
        <!-- Annotations only. -->
        <exclusion><groupId>com.github.stephenc.jcip</groupId><artifactId>jcip-annotations</artifactId></exclusion>
        <!-- Generates classes that bind JSON to beans. The SDK reads JSON into maps. -->
        <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
    <!-- gRPC's own client. -->
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <!-- A provider at which people log in. -->
    <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-oauth2-authorization-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-config</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.tomcat.embed</groupId><artifactId>tomcat-embed-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- A provider at which people log in, for the tests of the server. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
            <!-- Also where tests are not compiled: then it is empty, but modules that name it can be built. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
