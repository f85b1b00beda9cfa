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
  <artifactId>murmuration-consensus-recipes</artifactId>
  <name>Murmuration :: Consensus :: Recipes</name>
  <description>The rules of locks, queues, barriers, jobs, documents, numbers, limits, topics and workers.</description>
  <properties>
    <module.name>io.murmuration.consensus.recipes</module.name>
    <test.untagged.forks>2</test.untagged.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-replica</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
