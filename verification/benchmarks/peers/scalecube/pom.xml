<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-peers</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-peer-scalecube</artifactId>
  <name>Murmuration :: Peers :: scalecube</name>
  <properties>
    <module.name>io.murmuration.benchmarks.peers.scalecube</module.name>
    <scalecube.version>2.7.7</scalecube.version>
  </properties>
  <dependencies>
    <dependency><groupId>io.scalecube</groupId><artifactId>scalecube-cluster</artifactId><version>${scalecube.version}</version></dependency>
    <dependency><groupId>io.scalecube</groupId><artifactId>scalecube-transport-netty</artifactId><version>${scalecube.version}</version></dependency>
  </dependencies>
</project>
