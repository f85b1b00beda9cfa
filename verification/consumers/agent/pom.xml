<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>consumers</artifactId>
    <version>1.0</version>
  </parent>
  <artifactId>agent</artifactId>
  <description>The command line as a library.</description>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-agent</artifactId><version>${murmuration.version}</version></dependency>
  </dependencies>
</project>
