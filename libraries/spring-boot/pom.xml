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
  <artifactId>murmuration-spring-boot</artifactId>
  <name>Murmuration :: Spring Boot</name>
  <description>A node in the life cycle of a Spring Boot application, with ShedLock and Spring Integration.</description>
  <properties>
    <module.name>io.murmuration.spring</module.name>
    <spring-boot.version>4.2.0</spring-boot.version>
    <!-- Those of that release of Spring Boot. -->
    <micrometer.version>1.18.0</micrometer.version>
    <logback.version>1.6.6</logback.version>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>${spring-boot.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-actors</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-config</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-services</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-management</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- The application has these, in its own versions, or does without. -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator-autoconfigure</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>7.10.0</version><optional>true</optional></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-micrometer</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-zookeeper</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-arbiter-jdbc</artifactId><optional>true</optional></dependency>
    <dependency>
      <groupId>org.apache.curator</groupId><artifactId>curator-framework</artifactId><version>5.9.0</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-jdbc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-spring</artifactId><version>7.10.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-context-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.3</version>
        <executions>
          <execution>
            <id>settings-for-editors</id><phase>process-classes</phase><goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.murmuration.spring.SettingsMetadata</mainClass>
              <arguments><argument>${project.build.outputDirectory}</argument><argument>${project.basedir}/../..</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
