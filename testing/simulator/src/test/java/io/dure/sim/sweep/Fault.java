package io.dure.sim.sweep;

import io.dure.sim.SimDisk;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * One fault of the victim's disk.
 *
 * @param path the file, the directory or the name of a {@linkplain FileGroups group of files};
 *     {@link #WHOLE_DISK} for the data directory
 * @param detail distinguishes the faults of one kind and path; may be empty
 * @param injection applies the fault to the disk of a broker that is not running
 */
record Fault(Kind kind, String path, String detail, Consumer<SimDisk> injection) {
  static final String WHOLE_DISK = ".";
  static final Fault NONE = new Fault(Kind.NONE, WHOLE_DISK, "", _ -> {});

  enum Kind {
    /** No fault: the control case of a history. */
    NONE,

    /** A sector is filled with zeros. The detail is its position. */
    ZERO,

    /** A bit of a sector is flipped. The detail is the position and the XOR mask. */
    FLIP,

    /** A batch header field outside the CRC changes. The detail is as for {@link #FLIP}. */
    HEADER,

    /** A file is truncated. The detail is the new size. */
    TRUNCATE,

    /** A file or directory is deleted. */
    DELETE,

    /** A file or directory is replaced with an earlier version. The detail is its index. */
    RESTORE,

    /** Unflushed writes are lost, with or without a reboot. */
    CACHE;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns a name that is unique within a history. */
  String name() {
    return kind.label() + ":" + path + (detail.isEmpty() ? "" : ":" + detail);
  }
}
