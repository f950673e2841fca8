<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.nexus</groupId>
  <artifactId>nexus</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <name>Nexus</name>
  <description>Clustered IP address allocation for ISPs</description>

  <modules>
    <module>nexus-crdt</module>
    <module>nexus-statemachine</module>
    <module>nexus-api</module>
    <module>nexus-cli</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The release that the compatibility checks compare against, and where scripts/build-release puts its build. -->
    <release.commit>526263c2</release.commit>
    <nexus.release>${maven.multiModuleProjectDirectory}/.nexus/release/${release.commit}</nexus.release>

    <!-- runtime -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <roaringbitmap.version>1.6.14</roaringbitmap.version>
    <grpc.version>1.83.0</grpc.version>
    <protobuf.version>4.36.2</protobuf.version>
    <common-protos.version>2.80.0</common-protos.version>
    <javalin.version>7.2.3</javalin.version>
    <jackson.version>2.20.1</jackson.version>
    <metrics.version>4.2.39</metrics.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.5.38</logback.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jspecify.version>1.0.0</jspecify.version>
    <!-- tests -->
    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <!-- benchmarks of the inner parts, profile jmh only; GPL 2 with Classpath Exception, never shipped -->
    <jmh.version>1.37</jmh.version>
    <exec-plugin.version>3.5.0</exec-plugin.version>
    <!-- build; the newest that run on JDK 17 and Maven 3.8 -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir-format.version>2.103.0</palantir-format.version>
    <compiler-plugin.version>3.14.1</compiler-plugin.version>
    <surefire.version>3.5.6</surefire.version>
    <spotless.version>3.11.0</spotless.version>
    <protobuf-plugin.version>3.10.3</protobuf-plugin.version>
    <resources-plugin.version>3.3.1</resources-plugin.version>
    <jar-plugin.version>3.4.2</jar-plugin.version>
    <install-plugin.version>3.1.4</install-plugin.version>
    <deploy-plugin.version>3.1.4</deploy-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <assembly-plugin.version>3.7.1</assembly-plugin.version>
    <enforcer-plugin.version>3.6.2</enforcer-plugin.version>
    <properties-plugin.version>1.2.1</properties-plugin.version>

    <lint.args>-Xlint:all,-processing,-serial,-options,-classfile</lint.args>
    <ratislab.excluded>**/ratislab/*</ratislab.excluded>
    <surefire.heap>2g</surefire.heap>
    <surefire.forks>1</surefire.forks>
    <!-- Of each simulation; empty: what the test thinks is enough every day. -->
    <nexus.seeds/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-crdt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-crdt</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaringbitmap.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>${common-protos.version}</version></dependency>
      <dependency><groupId>io.javalin</groupId><artifactId>javalin</artifactId><version>${javalin.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>${jar-plugin.version}</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>${install-plugin.version}</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>${deploy-plugin.version}</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>${clean-plugin.version}</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>${assembly-plugin.version}</version></plugin>
        <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>${protobuf-plugin.version}</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>${lint.args}</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- Two at a time: most of what takes long waits for elections and closings, not for the cores. -->
            <forkCount>${surefire.forks}</forkCount>
            <argLine>-Xmx${surefire.heap} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true</argLine>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables><nexus.seeds>${nexus.seeds}</nexus.seeds></systemPropertyVariables>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*Properties.java</include>
            </includes>
            <excludes>
              <exclude>**/*SystemTest.java</exclude>
              <exclude>${ratislab.excluded}</exclude>
            </excludes>
          </configuration>
        </plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>${exec-plugin.version}</version></plugin>
        <plugin><artifactId>maven-failsafe-plugin</artifactId><version>${surefire.version}</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include></includes>
              <palantirJavaFormat><version>${palantir-format.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>machine</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The full gate: on unless -Pfast is given. -->
    <profile>
      <id>checks</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><id>format</id><phase>process-sources</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.* -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.nexus -XepOpt:NullAway:UnannotatedSubPackages=io.nexus.api.v1,io.nexus.api.peer.v1</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.*|.*/(${unlinted.tests})\.java -XepDisableWarningsInGeneratedCode -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>${properties-plugin.version}</version>
            <executions>
              <execution>
                <id>unlinted-tests</id>
                <phase>initialize</phase>
                <goals><goal>read-project-properties</goal></goals>
                <configuration>
                  <files><file>${maven.multiModuleProjectDirectory}/.mvn/unlinted-tests.properties</file></files>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The inner loop: mvn -Pfast ... ; no format check, no ErrorProne. -->
    <profile>
      <id>fast</id>
    </profile>
    <!-- Also what holds Ratis itself to what Nexus relies on: for another version of it. -->
    <profile>
      <id>ratislab</id>
      <properties><ratislab.excluded>none</ratislab.excluded></properties>
    </profile>
    <!-- Ten thousand seeds of each simulation instead of some hundred. -->
    <profile>
      <id>simulation</id>
      <properties><nexus.seeds>10000</nexus.seeds></properties>
    </profile>
  </profiles>
</project>
