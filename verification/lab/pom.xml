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
  <artifactId>murmuration-lab</artifactId>
  <name>Murmuration :: Lab</name>
  <description>Simulators, faults in real processes, and tests of the whole project.</description>
  <properties>
    <module.name>io.murmuration.lab</module.name>
    <test.jvm.heap>-Xmx2g</test.jvm.heap>
    <!-- One of them may wait for another: clusters of processes run one after the other. -->
    <test.jvm.forks>3</test.jvm.forks>
    <ships.logback>true</ships.logback>
    <checks.no.classes>false</checks.no.classes>
    <!-- A program of this checkout, no library. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-agent</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-actors</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-config</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-services</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-testkit</artifactId></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sample-app</artifactId></dependency>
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
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- For plots as PNG files. What it needs for other formats stays out. -->
    <dependency>
      <groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><version>4.0.4</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-akka-lease</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-fencing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-micrometer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.6.260</version><scope>test</scope></dependency>
    <!-- A pool for the arbiter, in the version that the journal below brings. -->
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>4.0.3</version><scope>test</scope></dependency>
    <!-- Event-sourced entities. The journal names an older Akka. -->
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-query_2.13</artifactId><version>${akka.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>com.lightbend.akka</groupId><artifactId>akka-persistence-jdbc_2.13</artifactId><version>5.2.1</version><scope>test</scope>
      <exclusions><exclusion><groupId>com.typesafe.akka</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The models of Kubernetes, which have a Jackson of their own. -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>8.0.0</version><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>8.0.0</version><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>3.3.1</version><scope>test</scope></dependency>
    <!-- Makes the key of a trial release, and verifies its signatures. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpg-jdk18on</artifactId><version>${bouncycastle.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>murmuration</finalName>
    <plugins>
      <!-- target/app is the program that ./murmuration starts: that of tooling/agent with more commands. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/app</outputDirectory>
          <archive>
            <manifest>
              <mainClass>io.murmuration.lab.LabMain</mainClass>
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

  <profiles>
    <profile>
      <!-- For the list of the public API. The launcher builds without tests, and so without Spring and Bucket4j. -->
      <id>spring-api</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-boot</artifactId><scope>test</scope></dependency>
        <dependency>
          <groupId>io.murmuration</groupId><artifactId>murmuration-spring-cloud</artifactId><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-bucket4j</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
