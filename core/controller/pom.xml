<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>controller</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>dispatch</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>environment</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>storage</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>replication</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>protocol</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
