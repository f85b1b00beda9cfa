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
  <artifactId>murmuration-consensus-api</artifactId>
  <name>Murmuration :: Consensus :: API</name>
  <description>The values that users of the store and its recipes see.</description>
  <properties>
    <module.name>io.murmuration.consensus.api</module.name>
    <test.jvm.forks>1</test.jvm.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-security</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of all layers compare their formats with those of earlier releases. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>formats</id><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>**/format/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
