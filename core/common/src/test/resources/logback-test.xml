<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.dure" level="${dure.test.log:-WARN}"/>
  <!-- Simulated disks fill up and fail all the time. -->
  <logger name="io.dure.runtime.storage.DiskSpaceGuard" level="${dure.test.log:-OFF}"/>
  <logger name="io.dure.runtime.partition.FailedReplicas" level="${dure.test.log:-OFF}"/>
  <!-- Clients complain of every broker that a test kills. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
