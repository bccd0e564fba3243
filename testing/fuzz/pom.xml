<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.trijet</groupId><artifactId>trijet</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>fuzz</artifactId>
  <dependencies>
    <dependency><groupId>io.trijet</groupId><artifactId>server</artifactId></dependency>
    <dependency>
      <groupId>io.trijet</groupId><artifactId>lab</artifactId>
      <exclusions>
        <!-- The official client keeps an older Netty than the server's, which is the one that is fuzzed. -->
        <exclusion><groupId>org.apache.rocketmq</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.trijet</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>runtime</scope></dependency>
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
