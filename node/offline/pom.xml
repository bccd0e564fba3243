<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>offline</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>watchdog</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
