<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-peers</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-peer-etcd</artifactId>
  <name>Murmuration :: Peers :: etcd</name>
  <properties>
    <module.name>io.murmuration.benchmarks.peers.etcd</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>0.8.7</version></dependency>
  </dependencies>
</project>
