<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.murmuration</groupId>
  <artifactId>murmuration</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Murmuration</name>
  <description>Nodes that find each other and agree, on Akka Typed: gossip membership, phi accrual, Raft.</description>

  <licenses>
    <license><name>Apache License, Version 2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>
  <url>${release.url}</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false">
    <url>${release.url}</url>
    <connection>scm:git:${release.scm}</connection>
    <developerConnection>scm:git:${release.scm}</developerConnection>
  </scm>
  <developers>
    <developer><name>${release.maintainer}</name><email>${release.email}</email></developer>
  </developers>

  <modules>
    <module>tooling/test-report</module>
    <module>foundation/security</module>
    <module>foundation/recording</module>
    <module>failure-detector</module>
    <module>gossip</module>
    <module>membership</module>
    <module>consensus-actors/api</module>
    <module>consensus-actors/raft</module>
    <module>consensus-actors/replica</module>
    <module>consensus-actors/recipes</module>
    <module>consensus-actors/store</module>
    <module>consensus-actors/node</module>
    <module>libraries/config</module>
    <module>libraries/services</module>
    <module>libraries/management</module>
    <module>libraries/akka-lease</module>
    <module>libraries/fencing</module>
    <module>libraries/micrometer</module>
    <module>libraries/spring-boot</module>
    <module>libraries/spring-boot-starter</module>
    <module>libraries/spring-cloud</module>
    <module>libraries/bucket4j</module>
    <module>libraries/arbiter-jdbc</module>
    <module>libraries/arbiter-s3</module>
    <module>ports/http</module>
    <module>ports/etcd</module>
    <module>ports/zookeeper</module>
    <module>ports/consul</module>
    <module>libraries/sites</module>
    <module>tooling/testkit</module>
    <module>sample-app</module>
    <module>examples</module>
    <module>tooling/agent</module>
    <module>verification/lab</module>
    <module>verification/benchmarks</module>
    <module>libraries/bom</module>
  </modules>

  <properties>
    <!-- The version of all modules. A release gives its own, and the four values below: docs/internals/release.md. -->
    <revision>0.1.0-SNAPSHOT</revision>
    <release.url/>
    <release.scm/>
    <release.maintainer/>
    <release.email/>

    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <scala.binary>2.13</scala.binary>
    <akka.version>2.8.5</akka.version>
    <!-- For tooling/pekko/build. -->
    <pekko.version>1.7.1</pekko.version>
    <scala.version>2.13.18</scala.version>
    <scala-java8-compat.version>1.0.2</scala-java8-compat.version>
    <config.version>1.4.10</config.version>
    <slf4j.version>2.0.20</slf4j.version>
    <agrona.version>1.23.1</agrona.version>
    <jackson.version>2.23.1</jackson.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <micrometer.version>1.18.1</micrometer.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <vertx.version>5.2.5</vertx.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <postgresql.version>42.7.15</postgresql.version>
    <mariadb.version>4.0.0</mariadb.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <guava.version>33.8.0-jre</guava.version>
    <archunit.version>1.5.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.version>2.103.0</palantir.version>

    <errorprone.name>ErrorProne</errorprone.name>
    <errorprone.plugin>-Xplugin:${errorprone.name}</errorprone.plugin>

    <!-- Where a build writes. The launcher builds elsewhere than `verify`, so that neither disturbs the other. -->
    <build.folder>target</build.folder>
    <!--
      `test` runs the tests without a tag. `verify` runs the others too, but not the long suites of .ci/suite.
      CONTRIBUTING.md explains the tags.
    -->
    <groups>any()</groups>
    <excludedGroups>slow,faults,rollouts,simulations,planted-bugs,upgrades,mixed-clusters,operation,release,pekko,etcd,zookeeper,consul,messages,outages,long</excludedGroups>
    <test.untagged.phase>test</test.untagged.phase>
    <test.tagged.phase>integration-test</test.tagged.phase>
    <!-- The formatter and the linters. What runs in the phase `none` does not run, nor is its plugin downloaded. -->
    <lint.phase>pre-integration-test</lint.phase>
    <!-- Tests are short: the first compiler suffices, if it has room for its code. 4 pays with thousands of seeds. -->
    <test.jvm.tier>1</test.jvm.tier>
    <test.results>${maven.multiModuleProjectDirectory}/target/test-results</test.results>
    <test.jvm.heap>-Xmx1g</test.jvm.heap>
    <!-- Tests with real nodes wait most of the time: two test classes run at once. A small module takes one JVM. -->
    <test.jvm.forks>2</test.jvm.forks>
    <!-- Tests without a tag never wait. A second JVM pays only in a module for which all others wait. -->
    <test.untagged.forks>1</test.untagged.forks>
    <!-- Akka and Agrona use sun.misc.Unsafe, and JLine native calls. Java warns of both. -->
    <test.jvm.access>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</test.jvm.access>
    <checks.no.classes>true</checks.no.classes>
    <!-- Only a module that is run, not embedded, chooses the logging back end of its user. -->
    <ships.logback>false</ships.logback>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-recording</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-failure-detector</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consensus-api</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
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
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sample-app</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-agent</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor_${scala.binary}</artifactId><version>${akka.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_${scala.binary}</artifactId><version>${akka.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_${scala.binary}</artifactId><version>${akka.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-coordination_${scala.binary}</artifactId><version>${akka.version}</version></dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId><artifactId>akka-cluster-typed_${scala.binary}</artifactId><version>${akka.version}</version>
        <exclusions><exclusion><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId><artifactId>akka-serialization-jackson_${scala.binary}</artifactId><version>${akka.version}</version>
        <exclusions>
          <exclusion><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId></exclusion>
          <!-- Refuses any other minor version of Jackson, so an application with its own would not start. -->
          <exclusion><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-scala_${scala.binary}</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><version>${akka.version}</version>
        <exclusions>
          <exclusion><groupId>org.scalatest</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.scalatestplus</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>${scala.version}</version></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-reflect</artifactId><version>${scala.version}</version></dependency>
      <dependency><groupId>org.scala-lang.modules</groupId><artifactId>scala-java8-compat_${scala.binary}</artifactId><version>${scala-java8-compat.version}</version></dependency>
      <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId><version>${config.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <!-- ConsolePages has this version too. -->
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>${dnsjava.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version>
        <!-- For schemas in YAML, which are not read. -->
        <exclusions><exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency>
        <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version>
        <exclusions><exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>${mariadb.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${build.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <!-- The API for users, without the machinery below it: ./mvnw -Dquick package javadoc:aggregate -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <quiet>true</quiet>
            <legacyMode>true</legacyMode>
            <detectOfflineLinks>false</detectOfflineLinks>
            <skippedModules>murmuration-test-report,murmuration-sample-app,murmuration-examples,murmuration-agent,murmuration-lab,murmuration-benchmarks</skippedModules>
            <sourceFileIncludes>
              <sourceFileInclude>io/murmuration/failuredetector/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/gossip/rumour/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/gossip/view/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/membership/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/membership/member/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/api/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/config/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/config/rollout/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/services/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/services/api/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/management/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/lease/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/fencing/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/micrometer/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/bucket4j/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/arbiter/jdbc/ArbiterDataSource.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/etcd/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/zookeeper/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consul/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/sites/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/spring/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/spring/cloud/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/testkit/cluster/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/testkit/history/*.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/testkit/junit/*.java</sourceFileInclude>
              <!-- Values that those take or return. -->
              <sourceFileInclude>io/murmuration/consensus/exchange/AutopilotReport.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/exchange/GroupStatus.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/exchange/ReplicaAddress.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/lock/Deadlock.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/lock/LockEntry.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/lock/LockWait.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/session/SessionOwner.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/session/SessionState.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/consensus/topic/Retention.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/membership/discovery/ContactPoints.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/membership/swim/RefuseReason.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/services/health/Damping.java</sourceFileInclude>
              <sourceFileInclude>io/murmuration/security/Token.java</sourceFileInclude>
            </sourceFileIncludes>
            <!-- Types with @InternalApi. -->
            <sourceFileExcludes>
              <sourceFileExclude>io/murmuration/spring/Announcer.java</sourceFileExclude>
              <sourceFileExclude>io/murmuration/membership/AkkaManifests.java</sourceFileExclude>
              <sourceFileExclude>io/murmuration/membership/ObservedPorts.java</sourceFileExclude>
              <sourceFileExclude>io/murmuration/membership/Recording.java</sourceFileExclude>
              <sourceFileExclude>io/murmuration/membership/RemoteWatcherMailbox.java</sourceFileExclude>
              <sourceFileExclude>io/murmuration/membership/ShutdownTask.java</sourceFileExclude>
            </sourceFileExcludes>
          </configuration>
          <executions>
            <execution>
              <id>default-cli</id>
              <configuration>
                <overview>${maven.multiModuleProjectDirectory}/docs/reference/overview.html</overview>
                <!-- The types that are left out are found in these jars. -->
                <additionalDependencies>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-security</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-recording</artifactId><version>${project.version}</version></dependency>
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
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-http</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-etcd</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-zookeeper</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-consul</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-sites</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-spring-boot</artifactId><version>${project.version}</version></dependency>
                  <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-testkit</artifactId><version>${project.version}</version></dependency>
                </additionalDependencies>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
          <!-- Otherwise the JVM writes a class for each kind of "a" + b, at the start of a node. -->
          <compilerArgs><arg>-XDstringConcat=inline</arg></compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <!--
          The linters compile the sources again, into a folder of their own. So `test` does not wait for them, and its
          classes do not hide a source from them. The goal `compile` would make that folder the module's artifact.
        -->
        <executions>
          <execution>
            <id>lint-main</id><phase>${lint.phase}</phase><goals><goal>testCompile</goal></goals>
            <configuration>
              <skip>false</skip>
              <compileSourceRoots><root>${project.build.sourceDirectory}</root></compileSourceRoots>
              <outputDirectory>${project.build.directory}/lint/main</outputDirectory>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-serial,-classfile</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>${errorprone.plugin} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:DefaultLocale:ERROR</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <!-- Tests have every check of main code but the null checks. -->
          <execution>
            <id>lint-tests</id><phase>${lint.phase}</phase><goals><goal>testCompile</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lint/tests</outputDirectory>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-serial,-classfile</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>${errorprone.plugin} -Xep:NullAway:OFF</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include><include>src/test/java/**/*.java</include>
              <include>verification/conformance/**/*.java</include><include>verification/floor/*.java</include>
            </includes>
            <palantirJavaFormat><version>${palantir.version}</version><formatJavadoc>false</formatJavadoc></palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
        <executions>
          <execution><id>format</id><phase>${lint.phase}</phase><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
            <manifestEntries><Automatic-Module-Name>${module.name}</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <forkCount>${test.jvm.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <trimStackTrace>false</trimStackTrace>
          <!-- Tests start tasks that block with CompletableFuture.runAsync. These share the common pool,
               which has a single thread on two processors. Fifty JVMs load the same libraries: they do not verify them. -->
          <argLine>-XX:TieredStopAtLevel=${test.jvm.tier} -XX:ReservedCodeCacheSize=240m ${test.jvm.heap} -XX:+UseSerialGC -XX:MetaspaceSize=192m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Xshare:auto -Dakka.logger-startup-timeout=60s -Djava.util.concurrent.ForkJoinPool.common.parallelism=16 ${test.jvm.access}</argLine>
          <!-- Tests of a class with real nodes may run at once, as they wait most of the time: @Execution(CONCURRENT). -->
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 3
            </configurationParameters>
          </properties>
          <!-- What is given to Maven as -Dmurmuration.… reaches the tests too: Surefire passes user properties on. -->
          <systemPropertyVariables>
            <murmuration.root>${maven.multiModuleProjectDirectory}</murmuration.root>
            <murmuration.results>${test.results}</murmuration.results>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id><phase>${test.untagged.phase}</phase>
            <configuration><groups>none()</groups><forkCount>${test.untagged.forks}</forkCount></configuration>
          </execution>
          <execution>
            <id>tagged</id><phase>${test.tagged.phase}</phase><goals><goal>test</goal></goals>
            <configuration>
              <!-- A class can have tests of both kinds. -->
              <reportsDirectory>${project.build.directory}/surefire-reports/tagged</reportsDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
        <!-- Not in package, where the launcher's build ends. -->
        <executions>
          <execution><id>sources</id><phase>verify</phase><goals><goal>jar-no-fork</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <!-- An installed POM needs the value of `revision` in place of its name. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.10.2</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution><id>pom</id><phase>verify</phase><goals><goal>flatten</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <dependencies>
          <dependency><groupId>org.codehaus.mojo</groupId><artifactId>extra-enforcer-rules</artifactId><version>1.14.0</version></dependency>
        </dependencies>
        <executions>
          <execution>
            <id>build</id><phase>${lint.phase}</phase><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requirePluginVersions/>
              </rules>
            </configuration>
          </execution>
          <execution>
            <id>dependencies</id><phase>${lint.phase}</phase><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <dependencyConvergence><uniqueVersions>true</uniqueVersions></dependencyConvergence>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
                <banDynamicVersions><ignores><ignore>io.murmuration:*</ignore></ignores></banDynamicVersions>
                <banCircularDependencies/>
                <bannedDependencies>
                  <message>No Akka newer than 2.8.5 is both on Maven Central and under the Apache licence: stay at 2.8.5.</message>
                  <excludes><exclude>com.typesafe.akka:*:(2.8.5,)</exclude></excludes>
                </bannedDependencies>
                <bannedDependencies>
                  <message>Exclude it where it comes in: scalatest is not needed by anything here; lz4-java and lmdbjava have known flaws and serve features that are off; jackson-module-scala refuses an application's own version of Jackson.</message>
                  <excludes>
                    <exclude>org.scalatest:*</exclude>
                    <exclude>org.scalatestplus:*</exclude>
                    <exclude>org.lz4:lz4-java</exclude>
                    <exclude>org.lmdbjava:*</exclude>
                    <exclude>com.fasterxml.jackson.module:jackson-module-scala_*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
          <!-- Opens all jars, so it runs in verification/lab only, which has those of all modules. -->
          <execution>
            <id>classes</id><phase>${lint.phase}</phase><goals><goal>enforce</goal></goals>
            <configuration>
              <skip>${checks.no.classes}</skip>
              <rules>
                <enforceBytecodeVersion implementation="org.apache.maven.enforcer.rules.dependency.EnforceBytecodeVersion">
                  <maxJdkVersion>25</maxJdkVersion>
                </enforceBytecodeVersion>
                <banDuplicateClasses><findAllDuplicates>true</findAllDuplicates></banDuplicateClasses>
              </rules>
            </configuration>
          </execution>
          <execution>
            <id>libraries-log-through-slf4j</id><phase>${lint.phase}</phase><goals><goal>enforce</goal></goals>
            <configuration>
              <skip>${ships.logback}</skip>
              <rules>
                <bannedDependencies>
                  <message>A library logs through slf4j-api only and leaves the back end to its user: use Logback in test scope.</message>
                  <excludes>
                    <exclude>ch.qos.logback:*:*:*:compile</exclude>
                    <exclude>ch.qos.logback:*:*:*:runtime</exclude>
                    <exclude>ch.qos.logback:*:*:*:provided</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Every module with tests shows the logs of those that fail, and no others. -->
      <id>test-report</id>
      <activation>
        <property><name>!quick</name></property>
        <file><exists>${basedir}/src/test/java</exists></file>
      </activation>
      <dependencies>
        <dependency><groupId>io.murmuration</groupId><artifactId>murmuration-test-report</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      </dependencies>
      <!-- That module also has the plugin with which Error Prone is loaded once for the whole build. -->
      <properties>
        <errorprone.name>SharedErrorProne</errorprone.name>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <dependencies>
              <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></dependency>
              <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></dependency>
            </dependencies>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path><groupId>io.murmuration</groupId><artifactId>murmuration-test-report</artifactId><version>${project.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs in `test`, and once, whatever it needs. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <groups/>
        <test.untagged.phase>none</test.untagged.phase>
        <test.tagged.phase>test</test.tagged.phase>
      </properties>
    </profile>
    <profile>
      <!-- So do tests that are chosen with -Dgroups. -->
      <id>chosen-tags</id>
      <activation><property><name>groups</name></property></activation>
      <properties>
        <test.untagged.phase>none</test.untagged.phase>
        <test.tagged.phase>test</test.tagged.phase>
      </properties>
    </profile>
    <profile>
      <!-- Classes and jars without any check, in a folder of their own: for the launcher, and for who installs the libraries. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <build.folder>target/quick</build.folder>
        <maven.test.skip>true</maven.test.skip>
        <test.untagged.phase>none</test.untagged.phase>
        <test.tagged.phase>none</test.tagged.phase>
        <lint.phase>none</lint.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration><annotationProcessorPaths combine.self="override"/></configuration>
            <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Reproducible jars with the licence, and Javadoc: ./mvnw install -Prelease -->
      <id>release</id>
      <activation><property><name>release.folder</name></property></activation>
      <properties>
        <!-- The date of all files in jars. Any fixed one serves. -->
        <project.build.outputTimestamp>1980-02-01T00:00:00Z</project.build.outputTimestamp>
      </properties>
      <build>
        <resources>
          <resource><directory>src/main/resources</directory></resource>
          <resource>
            <directory>${maven.multiModuleProjectDirectory}</directory>
            <includes><include>LICENSE</include><include>NOTICE</include></includes>
            <targetPath>META-INF</targetPath>
          </resource>
        </resources>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id><goals><goal>enforce</goal></goals><inherited>false</inherited>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>session.goals</property><regex>(?!.*\bdeploy\b).*</regex>
                      <regexMessage>The release has no folder to be written to: give -Drelease.folder=FOLDER.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Maven Central wants a jar of Javadoc from a module without public API too. That one has only this file. -->
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id><phase>package</phase><goals><goal>copy-resources</goal></goals>
                <configuration>
                  <resources>
                    <resource><directory>${maven.multiModuleProjectDirectory}/tooling/javadoc</directory></resource>
                  </resources>
                  <outputDirectory>${project.build.directory}/reports/apidocs</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- The types of a module that are left out are found in its jar. -->
              <additionalDependencies>
                <dependency><groupId>io.murmuration</groupId><artifactId>${project.artifactId}</artifactId><version>${project.version}</version></dependency>
              </additionalDependencies>
            </configuration>
            <executions>
              <execution><id>javadoc</id><phase>verify</phase><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Joins `release` when that has a folder: `deploy` writes there what Maven Central wants, and nowhere else. -->
      <id>release-folder</id>
      <activation><property><name>release.folder</name></property></activation>
      <properties>
        <build.folder>target/releasing</build.folder>
        <maven.install.skip>true</maven.install.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- Every module waits for this one, so a refusal leaves the folder as it was. -->
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id><inherited>false</inherited>
                <configuration>
                  <rules combine.self="override">
                    <requireProperty>
                      <property>project.version</property><regex>\d[\w.-]*(?&lt;!SNAPSHOT)</regex>
                      <regexMessage>The release has no version that is not a snapshot: give -Drevision=VERSION.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.url</property><regex>https?://\S+</regex>
                      <regexMessage>The release has no address of the project's page: give -Drelease.url=https://HOST/PATH.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.scm</property><regex>(?!scm:)\S+:\S+</regex>
                      <regexMessage>The release has no address of the Git repository: give -Drelease.scm=ADDRESS, as for git clone.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.maintainer</property><regex>.*\S.*</regex>
                      <regexMessage>The release has no maintainer: give -Drelease.maintainer=NAME.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.email</property><regex>\S+@\S+</regex>
                      <regexMessage>The release has no email address of its maintainer: give -Drelease.email=ADDRESS.</regexMessage>
                    </requireProperty>
                    <requireFilesExist>
                      <files><file>${release.key}</file></files>
                      <message>The release has no key to sign with: give -Drelease.key=FILE, the absolute path of an exported secret key of OpenPGP.</message>
                    </requireFilesExist>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- A published POM stands alone: it has no parent, no build and no dependencies of tests. -->
            <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId>
            <configuration combine.self="override">
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
            <executions>
              <execution><id>sbom</id><phase>verify</phase><goals><goal>makeBom</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Signs in Java, without the program gpg. The passphrase is in the variable MAVEN_GPG_PASSPHRASE. -->
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-gpg-plugin</artifactId><version>3.2.8</version>
            <configuration>
              <signer>bc</signer>
              <keyFilePath>${release.key}</keyFilePath>
              <useAgent>false</useAgent>
              <bestPractices>true</bestPractices>
            </configuration>
            <executions>
              <execution><id>sign</id><phase>verify</phase><goals><goal>sign</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId>
            <configuration>
              <altReleaseDeploymentRepository>folder::file:${release.folder}</altReleaseDeploymentRepository>
            </configuration>
            <executions>
              <!-- No published POM names this one. -->
              <execution><id>default-deploy</id><inherited>false</inherited><configuration><skip>true</skip></configuration></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The copy that tooling/pekko/build makes. Format and compiler checks apply to the sources that it is made from. -->
      <id>pekko</id>
      <activation><property><name>pekko</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><id>format</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution><id>lint-main</id><phase>none</phase></execution>
              <execution><id>lint-tests</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
