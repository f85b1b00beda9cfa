<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>murmuration-failure-detector</artifactId>
  <name>Murmuration :: Failure detector</name>
  <description>Who is silent, and is that death.</description>
  <properties>
    <module.name>io.murmuration.failuredetector</module.name>
  </properties>
</project>
