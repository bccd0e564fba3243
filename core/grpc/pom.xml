<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>grpc</artifactId>
  <description>Classes generated from the contract of RocketMQ's version 5 clients.</description>
  <properties>
    <!-- The compiler protoc is a native program. The profiles select it for the machine that builds. -->
    <protoc.system>linux</protoc.system>
    <protoc.processor>x86_64</protoc.processor>
    <protoc.platform>${protoc.system}-${protoc.processor}</protoc.platform>
  </properties>
  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>0.6.1</version>
        <configuration>
          <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${protoc.platform}</protocArtifact>
          <checkStaleness>true</checkStaleness>
        </configuration>
        <executions>
          <execution>
            <goals><goal>compile</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>arm-64</id>
      <activation><os><arch>aarch64</arch></os></activation>
      <properties><protoc.processor>aarch_64</protoc.processor></properties>
    </profile>
    <profile>
      <id>macos</id>
      <activation><os><family>mac</family></os></activation>
      <properties><protoc.system>osx</protoc.system></properties>
    </profile>
    <profile>
      <!-- For IDEs. Windows on ARM emulates x86-64. -->
      <id>windows</id>
      <activation><os><family>windows</family></os></activation>
      <properties><protoc.platform>windows-x86_64</protoc.platform></properties>
    </profile>
  </profiles>
</project>
