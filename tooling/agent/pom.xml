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
  <artifactId>murmuration-agent</artifactId>
  <name>Murmuration :: Agent</name>
  <description>A runnable node, its command line and management endpoint.</description>
  <properties>
    <module.name>io.murmuration.agent</module.name>
    <ships.logback>true</ships.logback>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-actors</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-services</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-management</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sample-app</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-zookeeper</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consul</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sites</artifactId></dependency>
    <!-- In lib/etcd, and not in the manifest: the launcher adds these jars for `node` with the option etcd only. -->
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-etcd</artifactId><scope>provided</scope></dependency>
    <!-- In lib/arbiter, and not in the manifest: ShippedArbiters loads these jars for a URL that needs them. -->
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-arbiter-jdbc</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-arbiter-s3</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>provided</scope></dependency>
    <!-- For `mvnw test`, which takes the classes of that module, and not its jar with these inside. -->
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-http</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>murmuration</finalName>
    <plugins>
      <!-- target/app is the program as it is shipped: murmuration.jar, which names what lies in lib/. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/app</outputDirectory>
          <archive>
            <manifest>
              <mainClass>io.murmuration.agent.AgentMain</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <useUniqueVersions>false</useUniqueVersions>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <!-- JLine calls native code; newer Java versions ask for leave. -->
            <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
          </archive>
        </configuration>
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
          <execution>
            <id>etcd</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <includeArtifactIds>murmuration-etcd,murmuration-etcd-pekko</includeArtifactIds>
              <outputDirectory>${project.build.directory}/app/lib/etcd</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>arbiter</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <excludeArtifactIds>murmuration-etcd,murmuration-etcd-pekko</excludeArtifactIds>
              <excludeGroupIds>software.amazon</excludeGroupIds>
              <outputDirectory>${project.build.directory}/app/lib/arbiter</outputDirectory>
            </configuration>
          </execution>
          <!-- These jars have names such as auth and utils. -->
          <execution>
            <id>aws</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <includeGroupIds>software.amazon</includeGroupIds>
              <prependGroupId>true</prependGroupId>
              <outputDirectory>${project.build.directory}/app/lib/arbiter</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
