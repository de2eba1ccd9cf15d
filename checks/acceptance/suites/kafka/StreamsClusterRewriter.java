import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;

import java.io.File;
import java.io.IOException;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.pool.TypePool;

/**
 * Rewrites the embedded cluster of the Streams tests to skip streams group settings. The tests also
 * apply them to classic groups, where they have no effect.
 */
final class StreamsClusterRewriter {
  private static final String CLUSTER =
      "org.apache.kafka.streams.integration.utils.EmbeddedKafkaCluster";

  private StreamsClusterRewriter() {}

  /** Rewrites the class. The argument is the output directory. */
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
