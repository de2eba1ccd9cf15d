package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  /** More than the usual range has, so that the sequence passes every port. */
  private static final int WHOLE_RANGE = 25_000;

  @Test
  void portsThatAreNotBoundYetAreNotGivenToAnotherProcess() throws Exception {
    List<Integer> ours = FreePorts.next(8);

    // A second copy of the class shares no state with the first, like one in another JVM.
    URL classes = FreePorts.class.getProtectionDomain().getCodeSource().getLocation();
    try (var loader = new URLClassLoader(new URL[] {classes}, null)) {
      Method next = loader.loadClass(FreePorts.class.getName()).getMethod("next");
      for (int i = 0; i < WHOLE_RANGE; i++) {
        var theirs = (Integer) next.invoke(null);
        assertFalse(ours.contains(theirs), "both received port " + theirs);
      }
    }
  }

  @Test
  void portsOfSeveralBlocksAreDistinct() {
    assertEquals(500, Set.copyOf(FreePorts.next(500)).size());
  }
}
