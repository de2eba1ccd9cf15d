package io.dure.test;

import java.util.Arrays;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** The JUnit extension that implements {@link EmbeddedKafka}. */
final class EmbeddedKafkaExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterTestExecutionCallback,
        AfterAllCallback,
        ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(EmbeddedKafkaExtension.class);

  /**
   * Spring's annotation, referenced by name because projects without Spring do not have the class.
   */
  private static final String OWN_CONTEXT = "org.springframework.test.annotation.DirtiesContext";

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> test = context.getRequiredTestClass();
    if (test.getDeclaredAnnotation(EmbeddedKafka.class) == null && find(context) != null) {
      // This class is nested in a class that has already started the brokers.
      find(context).faultScopes().beginClass(context);
      return;
    }
    EmbeddedKafka wanted = annotation(test);
    TestCluster.Builder brokers = EmbeddedKafkaSettings.brokers(wanted);
    TestCluster cluster = hasOwnContext(test) ? brokers.start() : brokers.shared();
    context.getStore(STORE).put(TestCluster.class, cluster);
    if (!hasOwnContext(test)) {
      cluster.faultScopes().beginClass(context);
    }
    DureExtension.publishAddress(cluster);
    if (!wanted.bootstrapServersProperty().isEmpty()) {
      System.setProperty(wanted.bootstrapServersProperty(), cluster.bootstrapServers());
    }
  }

  private static EmbeddedKafka annotation(Class<?> test) {
    for (Class<?> each = test; each != null; each = each.getEnclosingClass()) {
      EmbeddedKafka found = each.getAnnotation(EmbeddedKafka.class);
      if (found != null) {
        return found;
      }
    }
    throw new IllegalStateException(test + " is not annotated with @EmbeddedKafka");
  }

  private static boolean hasOwnContext(Class<?> test) {
    return Arrays.stream(test.getAnnotations())
        .anyMatch(each -> each.annotationType().getName().equals(OWN_CONTEXT));
  }

  /** Returns the cluster of this class or an enclosing class, or null if neither has one. */
  private static TestCluster find(ExtensionContext context) {
    return context.getStore(STORE).get(TestCluster.class, TestCluster.class);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    find(context).faultScopes().beginTest(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    find(context).faultScopes().endTest(context);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      System.err.println(find(context).logs());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (find(context) != null) {
      find(context).faultScopes().endClass(context);
    }
    TestCluster own = context.getStore(STORE).remove(TestCluster.class, TestCluster.class);
    if (own != null) {
      own.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return find(context);
  }
}
