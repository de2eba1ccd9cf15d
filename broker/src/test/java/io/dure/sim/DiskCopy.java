package io.dure.sim;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A backup of a {@link SimDisk}: the files and folders that were durable when it was made, by full
 * names.
 */
public record DiskCopy(SortedMap<String, byte[]> files, SortedSet<String> folders) {
  /** Returns the files in a folder, by their names without the folder. */
  public TreeMap<String, ByteBuffer> filesIn(String folder) {
    var found = new TreeMap<String, ByteBuffer>();
    String prefix = folder + "/";
    // "0" is the character after the slash
    files
        .subMap(prefix, folder + "0")
        .forEach((name, bytes) ->
            found.put(name.substring(prefix.length()), ByteBuffer.wrap(bytes).asReadOnlyBuffer()));
    return found;
  }
}
