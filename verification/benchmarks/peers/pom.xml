<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>murmuration-peers</artifactId>
  <packaging>pom</packaging>
  <name>Murmuration :: Peers</name>
  <description>Other stores and libraries, to be measured beside ours. No part of the normal build: ../run builds what it needs.</description>

  <!-- The first is the project itself, for the load loop; the build names what it wants by -pl and -am. -->
  <modules>
    <module>../../..</module>
    <module>zookeeper</module>
    <module>etcd</module>
    <module>jraft</module>
    <module>hazelcast</module>
    <module>scalecube</module>
    <module>akka</module>
  </modules>

  <properties>
    <!-- What a peer's libraries bring is theirs to answer for: none of it reaches who uses Murmuration. -->
    <enforcer.skip>true</enforcer.skip>
    <ships.logback>true</ships.logback>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.murmuration</groupId><artifactId>murmuration-benchmarks</artifactId><version>${project.version}</version>
      <scope>provided</scope>
      <!-- The load loop needs only the JDK and HdrHistogram. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <finalName>peer</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/app</outputDirectory></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/app/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
