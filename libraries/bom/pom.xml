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
  <artifactId>murmuration-bom</artifactId>
  <packaging>pom</packaging>
  <name>Murmuration :: BOM</name>
  <description>The versions of Murmuration's libraries, and of nothing else.</description>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-recording</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-failure-detector</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-replica</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-recipes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-actors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-services</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-management</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-akka-lease</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-fencing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-micrometer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-boot</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-cloud</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-bucket4j</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-arbiter-jdbc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-arbiter-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-zookeeper</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consul</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sites</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-testkit</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!-- Installed without its parent: who imports this would get the parent's versions of other libraries, too. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId>
        <configuration combine.self="override">
          <flattenMode>ossrh</flattenMode>
          <updatePomFile>true</updatePomFile>
          <pomElements>
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
