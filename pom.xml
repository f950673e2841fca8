<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.nexus</groupId>
  <artifactId>nexus</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Nexus</name>
  <description>Clustered IP address allocation for ISPs</description>

  <modules>
    <module>nexus-crdt</module>
    <module>nexus-statemachine</module>
    <module>nexus-api</module>
    <module>nexus-api/cluster</module>
    <module>nexus-api/server</module>
    <module>nexus-cli</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- runtime -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <roaringbitmap.version>1.8.0</roaringbitmap.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The version that gRPC uses. -->
    <guava.version>33.7.2-android</guava.version>
    <common-protos.version>2.80.0</common-protos.version>
    <javalin.version>7.3.0</javalin.version>
    <!-- Javalin's HTTP server -->
    <jetty.version>12.1.16</jetty.version>
    <uplot.version>1.6.30</uplot.version>
    <jackson.version>2.23.1</jackson.version>
    <metrics.version>4.2.40</metrics.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <picocli.version>4.7.7</picocli.version>
    <fastcsv.version>4.1.0</fastcsv.version>
    <commons-io.version>2.22.0</commons-io.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jspecify.version>1.0.0</jspecify.version>
    <!-- clients of the systems that `nexus bench peers` measures; shipped in lib/bench -->
    <pgjdbc.version>42.7.13</pgjdbc.version>
    <jetcd.version>0.8.6</jetcd.version>
    <!-- tests -->
    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <aaa4j.version>0.4.0</aaa4j.version>
    <archunit.version>1.5.0</archunit.version>
    <swagger-parser.version>2.1.35</swagger-parser.version>
    <json-schema-validator.version>1.5.9</json-schema-validator.version>
    <!-- microbenchmarks, profile jmh only; GPL 2 with Classpath Exception, never shipped -->
    <jmh.version>1.37</jmh.version>
    <!-- fuzz tests, profile fuzz only -->
    <jazzer.version>0.30.0</jazzer.version>
    <exec-plugin.version>3.5.0</exec-plugin.version>
    <!-- mutation testing, profile mutants only -->
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
    <!-- build; the newest that run on JDK 17 and Maven 3.8 -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir-format.version>2.103.0</palantir-format.version>
    <compiler-plugin.version>3.14.1</compiler-plugin.version>
    <surefire.version>3.5.6</surefire.version>
    <spotless.version>3.11.0</spotless.version>
    <protobuf-plugin.version>3.10.3</protobuf-plugin.version>
    <build-helper-plugin.version>3.6.1</build-helper-plugin.version>
    <resources-plugin.version>3.3.1</resources-plugin.version>
    <jar-plugin.version>3.4.2</jar-plugin.version>
    <install-plugin.version>3.1.4</install-plugin.version>
    <deploy-plugin.version>3.1.4</deploy-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <assembly-plugin.version>3.7.1</assembly-plugin.version>
    <antrun-plugin.version>3.1.0</antrun-plugin.version>
    <jdeb.version>1.15</jdeb.version>
    <enforcer-plugin.version>3.6.2</enforcer-plugin.version>
    <properties-plugin.version>1.2.1</properties-plugin.version>
    <japicmp.version>0.23.1</japicmp.version>

    <!-- The code that protoc generates falls through its cases. Error Prone checks that in our own code. -->
    <lint.args>-Xlint:all,-processing,-serial,-options,-classfile,-fallthrough</lint.args>
    <ratislab.excluded>**/ratislab/*</ratislab.excluded>
    <surefire.heap>2g</surefire.heap>
    <test.jvm/>
    <test.outputToFile>true</test.outputToFile>
    <surefire.forks>1</surefire.forks>
    <surefire.runOrder>alphabetical</surefire.runOrder>
    <slow.tests>${maven.multiModuleProjectDirectory}/.mvn/slow-tests.txt</slow.tests>
    <skipped.tests>${slow.tests}</skipped.tests>
    <!-- Seeds for each simulation. If empty, each test uses its own default. -->
    <nexus.seeds/>
    <!-- Random command sequences that CommandSequenceProperties checks against its model. -->
    <nexus.sequences>5000</nexus.sequences>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-bom</artifactId><version>${jetty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.eclipse.jetty.ee10</groupId><artifactId>jetty-ee10-bom</artifactId><version>${jetty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncycastle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-crdt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-crdt</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-statemachine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.nexus</groupId><artifactId>nexus-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaringbitmap.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>${common-protos.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>io.javalin</groupId><artifactId>javalin</artifactId><version>${javalin.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${pgjdbc.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.aaa4j.radius</groupId><artifactId>aaa4j-radius-core</artifactId><version>${aaa4j.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v3</artifactId><version>${swagger-parser.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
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
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>${antrun-plugin.version}</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>${build-helper-plugin.version}</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>${jdeb.version}</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-plugin.version}</version>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
            <binaryMavenPlugins>
              <binaryMavenPlugin>
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.version}</version>
                <options>@generated=omit</options>
              </binaryMavenPlugin>
            </binaryMavenPlugins>
            <sourceDirectories><sourceDirectory>src/main/protobuf</sourceDirectory></sourceDirectories>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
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
            <!-- The larger modules use two forks, because their long tests mostly wait for elections and shutdowns. -->
            <forkCount>${surefire.forks}</forkCount>
            <argLine>-Xmx${surefire.heap} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true ${test.jvm}</argLine>
            <redirectTestOutputToFile>${test.outputToFile}</redirectTestOutputToFile>
            <!-- A developer's own profile and API key must not reach the tests, nor their import receipts the home directory. -->
            <!-- JAVA_HOME makes the launcher use the JDK of the tests. -->
            <environmentVariables><JAVA_HOME>${java.home}</JAVA_HOME><NEXUS_PROFILE>/dev/null</NEXUS_PROFILE><NEXUS_API_KEY/><XDG_STATE_HOME>${project.build.directory}/state</XDG_STATE_HOME></environmentVariables>
            <excludesFile>${skipped.tests}</excludesFile>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <nexus.seeds>${nexus.seeds}</nexus.seeds>
              <nexus.sequences>${nexus.sequences}</nexus.sequences>
            </systemPropertyVariables>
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
              <includes><include>src/*/java/**/*.java</include><include>docs/examples/*.java</include></includes>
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
    <!-- The format check, Error Prone and NullAway. .ci/lint runs it. -->
    <profile>
      <id>checks</id>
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
                <arg>-Werror</arg>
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
                    <!-- The codecs store ordinals on purpose, and StableSurfaceTest pins them. -->
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.* -XepDisableWarningsInGeneratedCode -Xep:EnumOrdinal:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.nexus -XepOpt:NullAway:UnannotatedSubPackages=io.nexus.api.v1,io.nexus.cluster.peer.v1</arg>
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
    <!-- Compares the client's API in the jar of the last `mvn package` with a release. .ci/compat runs it, and sets release.dir
         and release.version. -->
    <profile>
      <id>compat</id>
      <!-- japicmp needs the supertypes of the compared classes. -->
      <dependencies>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <version>${japicmp.version}</version>
            <inherited>false</inherited>
            <configuration>
              <oldVersions>
                <configurationFile><path>${release.dir}/lib/nexus-api-${release.version}.jar</path></configurationFile>
              </oldVersions>
              <newVersions>
                <configurationFile><path>nexus-cli/target/nexus/lib/nexus-api-${project.version}.jar</path></configurationFile>
              </newVersions>
              <!-- Supertypes in the internal packages, which the includes below leave out. -->
              <dependencies>
                <dependency><systemPath>${release.dir}/lib/nexus-api-${release.version}.jar</systemPath></dependency>
                <dependency><systemPath>nexus-cli/target/nexus/lib/nexus-api-${project.version}.jar</systemPath></dependency>
              </dependencies>
              <parameter>
                <skipPomModules>false</skipPomModules>
                <accessModifier>protected</accessModifier>
                <includeExclusively>true</includeExclusively>
                <onlyModified>true</onlyModified>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <overrideCompatibilityChangeParameters>
                  <overrideCompatibilityChangeParameter><compatibilityChange>METHOD_NEW_DEFAULT</compatibilityChange><binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible></overrideCompatibilityChangeParameter>
                </overrideCompatibilityChangeParameters>
              </parameter>
            </configuration>
            <executions>
              <execution>
                <id>client</id>
                <configuration>
                  <parameter>
                    <includes>
                      <include>io.nexus.api.client</include>
                      <include>io.nexus.api.client.gateway</include>
                      <include>io.nexus.api.client.watch.WatchFeed</include>
                      <include>io.nexus.api.client.watch.WatchListener</include>
                      <include>io.nexus.api.client.node.NodeStats</include>
                      <include>io.nexus.api.client.call.CallCounters$Totals</include>
                      <include>io.nexus.api.client.call.Failure$Kind</include>
                    </includes>
                    <!-- Members of 0.5.0 that the manual never showed. Empty this list when a later release is pinned. -->
                    <excludes>
                      <exclude>io.nexus.api.client.ClientSettings#ClientSettings(java.util.List,java.time.Duration,java.time.Duration,boolean,boolean,int,int,double)</exclude>
                      <exclude>io.nexus.api.client.gateway.Gateway#findByAddress(java.lang.String,java.lang.String)</exclude>
                      <exclude>io.nexus.api.client.gateway.Gateway#leave(io.nexus.api.client.gateway.Holder)</exclude>
                      <exclude>io.nexus.api.client.gateway.Gateway#stats()</exclude>
                      <exclude>io.nexus.api.client.gateway.GatewayStats</exclude>
                    </excludes>
                  </parameter>
                </configuration>
              </execution>
              <execution>
                <id>generated</id>
                <configuration>
                  <parameter>
                    <includes><include>io.nexus.api.v1</include></includes>
                    <!-- A new protobuf field adds methods to an OrBuilder interface, which only generated classes implement. -->
                    <overrideCompatibilityChangeParameters combine.children="append">
                      <overrideCompatibilityChangeParameter><compatibilityChange>METHOD_ADDED_TO_INTERFACE</compatibilityChange><binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible></overrideCompatibilityChangeParameter>
                    </overrideCompatibilityChangeParameters>
                  </parameter>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- PIT with its default mutators. .ci/mutants runs it, and sets targetClasses and targetTests. -->
    <profile>
      <id>mutants</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>${pitest-junit5.version}</version></dependency>
            </dependencies>
            <configuration>
              <!-- A module without any of the classes is only compiled. -->
              <failWhenNoMutations>false</failWhenNoMutations>
              <outputFormats><format>CSV</format><format>XML</format><format>HTML</format></outputFormats>
              <!-- A timeout counts as a kill, so the limit has to cover a cold JVM on a busy machine. -->
              <timeoutConstant>10000</timeoutConstant>
              <parseSurefireConfig>false</parseSurefireConfig>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <argLine>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs only the tests in .mvn/slow-tests.txt, and the command sequences with their full count. -->
    <profile>
      <id>slow</id>
      <properties>
        <skipped.tests/>
        <nexus.sequences>100000</nexus.sequences>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includesFile>${slow.tests}</includesFile>
              <includes combine.self="override"><include>**/CommandSequenceProperties.java</include></includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs all tests, and also those that pin the behaviour of Ratis itself. Use it when you upgrade Ratis. -->
    <profile>
      <id>ratislab</id>
      <properties>
        <skipped.tests/>
        <ratislab.excluded>none</ratislab.excluded>
      </properties>
    </profile>
    <!-- Runs all tests, with 10,000 seeds for each simulation. -->
    <profile>
      <id>simulation</id>
      <properties>
        <skipped.tests/>
        <nexus.seeds>10000</nexus.seeds>
        <nexus.sequences>100000</nexus.sequences>
      </properties>
    </profile>
  </profiles>
</project>
