<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>consumers</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>
  <name>Consumers</name>
  <description>Applications that use the installed libraries, or those of a release. No part of the normal build: ConsumersTest runs them.</description>

  <modules>
    <module>plain</module>
    <module>own-jackson</module>
    <module>spring-boot</module>
    <module>spring-boot-3</module>
    <module>spring-boot-shop</module>
    <module>spring-cloud</module>
    <module>spring-cloud-3</module>
    <module>agent</module>
    <module>kotlin</module>
  </modules>

  <!-- No dependencyManagement here: Maven has to choose the versions as it does for any application. -->
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <murmuration.version>0.1.0-SNAPSHOT</murmuration.version>
    <slf4j.version>2.0.20</slf4j.version>
    <own-jackson.version>2.22.4</own-jackson.version>
    <spring-boot.version>4.2.1</spring-boot.version>
  </properties>

  <build>
    <finalName>app</finalName>
    <sourceDirectory>${project.basedir}/../program</sourceDirectory>
    <resources>
      <resource><directory>${project.basedir}/../program</directory><includes><include>*.conf</include></includes></resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
            <configuration><outputFile>${project.build.directory}/class-path.txt</outputFile></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dmurmuration.repository=file:FOLDER -Dmurmuration.version=VERSION takes the libraries from a release. -->
      <id>from-release</id>
      <activation><property><name>murmuration.repository</name></property></activation>
      <repositories>
        <repository>
          <id>murmuration</id><url>${murmuration.repository}</url>
          <releases><checksumPolicy>fail</checksumPolicy></releases>
        </repository>
      </repositories>
    </profile>
  </profiles>
</project>
