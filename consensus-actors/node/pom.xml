<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>murmuration-consensus-actors</artifactId>
  <name>Murmuration :: Consensus actors</name>
  <description>What is agreed: the API of the store and its recipes, and the actors that run them.</description>
  <properties>
    <module.name>io.murmuration.consensus</module.name>
    <test.untagged.forks>2</test.untagged.forks>
    <!-- Its real nodes wait most of the time, and no other module can be built meanwhile. -->
    <test.jvm.forks>4</test.jvm.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-store</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- Only if the application has it, the context of a trace follows a message. -->
      <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version>
      <scope>provided</scope><optional>true</optional>
    </dependency>
  </dependencies>
</project>
