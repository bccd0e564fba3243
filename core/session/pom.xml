<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>session</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>grpc</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
    <!-- With native code for x86-64 and ARM64 only. -->
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version><classifier>cloud</classifier></dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
