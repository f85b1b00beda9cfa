<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-peers</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-peer-hazelcast</artifactId>
  <name>Murmuration :: Peers :: hazelcast</name>
  <properties>
    <module.name>io.murmuration.benchmarks.peers.hazelcast</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>com.hazelcast</groupId><artifactId>hazelcast</artifactId><version>5.7.0</version></dependency>
  </dependencies>
</project>
