<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-peers</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-peer-akka</artifactId>
  <name>Murmuration :: Peers :: akka</name>
  <properties>
    <module.name>io.murmuration.benchmarks.peers.akka</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-cluster-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-serialization-jackson_${scala.binary}</artifactId></dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId><artifactId>akka-cluster-sharding-typed_${scala.binary}</artifactId><version>${akka.version}</version>
      <exclusions><exclusion><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-query_${scala.binary}</artifactId><version>${akka.version}</version></dependency>
    <dependency><groupId>com.lightbend.akka</groupId><artifactId>akka-persistence-jdbc_${scala.binary}</artifactId><version>5.2.1</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
  </dependencies>
</project>
