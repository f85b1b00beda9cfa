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
  <artifactId>murmuration-consensus-store</artifactId>
  <name>Murmuration :: Consensus :: Store</name>
  <description>The state machine of keys, revisions, watches and rights.</description>
  <properties>
    <module.name>io.murmuration.consensus.store</module.name>
    <test.untagged.forks>2</test.untagged.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-recipes</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
