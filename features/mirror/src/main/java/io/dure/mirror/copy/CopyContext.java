package io.dure.mirror.copy;

import io.dure.mirror.source.MirrorServices;
import io.dure.runtime.loop.Loop;

/** The objects that the copiers of all mirrors on this broker share. */
record CopyContext(MirrorServices services, FetchMemory memory, StateSaver saver) {
  Loop home() {
    return services.home();
  }

  long nowMs() {
    return services.cluster().nowMs();
  }

  long wallMs() {
    return services.cluster().wallMs();
  }
}
