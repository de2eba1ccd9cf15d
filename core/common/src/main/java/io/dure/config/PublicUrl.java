package io.dure.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL by which browsers reach the console, usually that of a proxy.
 *
 * @param origin the scheme, host and port, as a browser writes them in the Origin header: in lower
 *     case, and without a default port
 * @param host the host in lower case; an IPv6 address has no brackets
 * @param prefix the path without a trailing slash; empty if the console is at the root
 */
public record PublicUrl(String origin, String host, String prefix) {
  static final ValueType<List<PublicUrl>> LIST =
      new ValueType<>(
          ValueType.Code.LIST,
          "comma-separated http(s)://HOST[:PORT][/PREFIX]",
          PublicUrl::readAll);

  private static final Pattern PARTS = Pattern.compile("(?is)(https?)://([^/?#]*)(.*)");
  private static final Pattern AUTHORITY =
      Pattern.compile("([\\w-]+(?:\\.[\\w-]+)*\\.?|\\[[\\da-f:.]+])(?::(\\d{1,5}))?");
  private static final Pattern SEGMENT = Pattern.compile("(?!\\.{1,2}$)[\\w.~-]+");

  /**
   * The console's own paths. If a prefix began with one, the console could not determine whether a
   * proxy has removed the prefix from a request.
   */
  private static final Set<String> RESERVED = Set.of("api", "health", "metrics", "views");

  /** Parses a comma-separated list. Empty items are ignored. */
  public static List<PublicUrl> readAll(String text) throws InvalidValue {
    List<PublicUrl> urls = new ArrayList<>();
    for (String item : ValueType.items(text)) {
      if (!item.isEmpty()) {
        urls.add(read(item));
      }
    }
    return List.copyOf(urls);
  }

  private static PublicUrl read(String url) throws InvalidValue {
    Matcher parts = PARTS.matcher(url);
    if (!parts.matches()) {
      throw new InvalidValue("\"%s\" does not begin with https:// or http://".formatted(url));
    }
    Matcher authority = AUTHORITY.matcher(parts.group(2).toLowerCase(Locale.ROOT));
    if (!authority.matches()) {
      throw new InvalidValue(
          "\"%s\" is not a HOST or HOST:PORT in ASCII, without a wildcard or a user"
              .formatted(parts.group(2)));
    }
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    int defaultPort = scheme.equals("https") ? 443 : 80;
    int port = authority.group(2) == null ? defaultPort : Integer.parseInt(authority.group(2));
    if (port < 1 || port > 65_535) {
      throw new InvalidValue("the port must be between 1 and 65535");
    }
    String host = authority.group(1);
    return new PublicUrl(
        scheme + "://" + host + (port == defaultPort ? "" : ":" + port),
        host.replaceAll("^\\[|]$", ""),
        readPrefix(parts.group(3)));
  }

  private static String readPrefix(String path) throws InvalidValue {
    if (path.contains("?") || path.contains("#")) {
      throw new InvalidValue("a URL must not have a query or a fragment");
    }
    String prefix = path.replaceFirst("/$", "");
    if (prefix.isEmpty()) {
      return prefix;
    }
    List<String> segments = List.of(prefix.substring(1).split("/", -1));
    if (!segments.stream().allMatch(SEGMENT.asMatchPredicate())) {
      throw new InvalidValue(
          "the path \"%s\" must consist of names with letters, digits and the characters - . _ ~"
              .formatted(path));
    }
    if (RESERVED.contains(segments.getFirst())) {
      throw new InvalidValue(
          "a path must not begin with /%s, which the console uses".formatted(segments.getFirst()));
    }
    return prefix;
  }

  /** Returns the URL without a trailing slash. */
  @Override
  public String toString() {
    return origin + prefix;
  }
}
