<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.nexus</groupId><artifactId>nexus</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>nexus-server</artifactId>
  <description>The services, the gRPC, HTTP and RADIUS servers, and the assembly of a node.</description>
  <properties>
    <surefire.forks>2</surefire.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-cluster</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId>
      <!-- This artifact asks for other versions of these than the rest of gRPC does. -->
      <exclusions>
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.javalin</groupId><artifactId>javalin</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-crdt</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nexus</groupId><artifactId>nexus-cluster</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.aaa4j.radius</groupId><artifactId>aaa4j-radius-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
