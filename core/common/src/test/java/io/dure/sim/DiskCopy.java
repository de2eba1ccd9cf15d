package io.dure.sim;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A backup of a {@link SimDisk}: the files and directories that were durable when it was taken, by
 * full path.
 */
public record DiskCopy(SortedMap<String, byte[]> files, SortedSet<String> directories) {
  /** Returns the files in a directory, keyed by their relative names. */
  public TreeMap<String, ByteBuffer> filesIn(String directory) {
    var found = new TreeMap<String, ByteBuffer>();
    String prefix = directory + "/";
    // "0" is the character after the slash
    files
        .subMap(prefix, directory + "0")
        .forEach((name, bytes) ->
            found.put(name.substring(prefix.length()), ByteBuffer.wrap(bytes).asReadOnlyBuffer()));
    return found;
  }
}
