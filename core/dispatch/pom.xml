<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>dispatch</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>shard</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>environment</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>storage</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>replication</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>protocol</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><scope>test</scope>
      <exclusions>
        <!-- AssertJ brings a newer one, which can read the classes of Java 25. -->
        <exclusion><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
