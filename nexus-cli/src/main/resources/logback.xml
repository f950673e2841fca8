<!-- Replaced by -Dlogback.configurationFile or NEXUS_LOG_CONFIG. -->
<configuration>
  <import class="ch.qos.logback.classic.encoder.PatternLayoutEncoder"/>
  <import class="ch.qos.logback.core.ConsoleAppender"/>
  <appender name="console" class="ConsoleAppender">
    <target>System.err</target>
    <encoder class="PatternLayoutEncoder">
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-28logger{0} %msg %kvp%n%ex{12}</pattern>
    </encoder>
  </appender>
  <root level="${NEXUS_LOG_LEVEL:-INFO}">
    <appender-ref ref="console"/>
  </root>
  <!-- Ratis says every step of every group at INFO; what matters of it our own classes say once. -->
  <logger name="org.apache.ratis" level="${nexus.log.ratis:-WARN}"/>
  <!-- Ten lines a second for as long as a member is away. PeerWatch says that once. -->
  <logger name="org.apache.ratis.grpc.server" level="${nexus.log.ratis:-ERROR}"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.javalin" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
</configuration>
