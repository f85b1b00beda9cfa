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
  <artifactId>murmuration-spring-boot-starter</artifactId>
  <name>Murmuration :: Spring Boot starter</name>
  <description>What a Spring Boot application needs for a node of its own.</description>
  <properties>
    <module.name>io.murmuration.spring.starter</module.name>
  </properties>
  <!-- Not Spring Boot itself: the application has it, in a version of its own. -->
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-boot</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-micrometer</artifactId></dependency>
  </dependencies>
</project>
