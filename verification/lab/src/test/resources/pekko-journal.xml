<?xml version="1.0" encoding="UTF-8"?>
<!-- What EventSourcedTest needs on Pekko, beside the libraries. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration</artifactId>
    <version>${revision}</version>
    <relativePath>../../../../../pom.xml</relativePath>
  </parent>
  <artifactId>pekko-journal</artifactId>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_2.13</artifactId><version>${pekko.version}</version></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-query_2.13</artifactId><version>${pekko.version}</version></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-jdbc_2.13</artifactId><version>1.1.1</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version></dependency>
  </dependencies>
</project>
