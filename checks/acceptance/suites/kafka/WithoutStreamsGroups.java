import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;

import java.io.File;
import java.io.IOException;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.pool.TypePool;

/**
 * Writes what the tests of Streams take for their cluster anew, without the settings of streams
 * groups: the tests give them to classic groups too, for which they mean nothing.
 */
final class WithoutStreamsGroups {
  private static final String CLUSTER =
      "org.apache.kafka.streams.integration.utils.EmbeddedKafkaCluster";

  private WithoutStreamsGroups() {}

  /** The argument is the folder that classes go to. */
  public static void main(String[] args) throws IOException {
    new ByteBuddy()
        .redefine(
            TypePool.Default.ofSystemLoader().describe(CLUSTER).resolve(),
            ClassFileLocator.ForClassLoader.ofSystemLoader())
        .method(nameStartsWith("setGroup"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(new File(args[0]));
  }
}
