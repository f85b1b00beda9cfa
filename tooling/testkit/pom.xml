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
  <artifactId>murmuration-testkit</artifactId>
  <name>Murmuration :: Testkit</name>
  <description>Clusters with virtual network and disks for tests, and checks of histories.</description>
  <properties>
    <module.name>io.murmuration.testkit</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-failure-detector</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-gossip</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-actors</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId></dependency>
    <!-- For @MurmurationTest alone: who uses it has JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope>
    </dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-trace</artifactId>
      <version>${opentelemetry.version}</version><scope>test</scope>
    </dependency>
  </dependencies>
</project>
