<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>server</artifactId>
  <properties><cyclonedx.skip>false</cyclonedx.skip></properties>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>entrance</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>offline</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>watchdog</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>entrance</artifactId><type>test-jar</type><scope>test</scope></dependency>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>process-classes</phase>
            <goals><goal>build-classpath</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
