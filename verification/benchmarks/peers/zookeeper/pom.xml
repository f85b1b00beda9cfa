<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-peers</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-peer-zookeeper</artifactId>
  <name>Murmuration :: Peers :: zookeeper</name>
  <properties>
    <module.name>io.murmuration.benchmarks.peers.zookeeper</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.9.5</version></dependency>
    <!-- Locks: a library of its own on top of the client. -->
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><version>5.9.0</version></dependency>
    <!-- What its server needs and its own pom leaves out. -->
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>4.1.12.1</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.5</version><scope>runtime</scope></dependency>
  </dependencies>
</project>
