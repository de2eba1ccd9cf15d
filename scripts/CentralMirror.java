import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints the URL, the user name and the password of the mirror that Maven would use for Maven
 * Central, each on a line: {@code CentralMirror SETTINGS}. Prints nothing if there is no mirror.
 */
final class CentralMirror {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{env\\.(\\w+)}");
  private static final List<String> MATCHING = List.of("central", "*", "external:*");

  private CentralMirror() {}

  public static void main(String[] args) throws ParserConfigurationException {
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    parser.setErrorHandler(null);
    try {
      Element settings = parser.parse(new File(args[0])).getDocumentElement();
      findMirror(settings).ifPresent(mirror -> print(mirror, settings));
    } catch (IOException | SAXException e) {
      System.err.println("cannot read " + args[0] + ": " + e.getMessage());
      System.exit(1);
    }
  }

  /** As in Maven, a mirror of exactly this repository precedes those with a pattern. */
  private static Optional<Element> findMirror(Element settings) {
    List<Element> mirrors = elements(settings, "mirror");
    return mirrors.stream()
        .filter(mirror -> text(mirror, "mirrorOf").equals("central"))
        .findFirst()
        .or(() -> mirrors.stream().filter(CentralMirror::matchesCentral).findFirst());
  }

  private static boolean matchesCentral(Element mirror) {
    List<String> patterns = List.of(text(mirror, "mirrorOf").split("\\s*,\\s*"));
    return !patterns.contains("!central") && patterns.stream().anyMatch(MATCHING::contains);
  }

  private static void print(Element mirror, Element settings) {
    System.out.println(text(mirror, "url").replaceFirst("/+$", ""));
    elements(settings, "server").stream()
        .filter(server -> text(server, "id").equals(text(mirror, "id")))
        .findFirst()
        .ifPresent(server -> {
          System.out.println(text(server, "username"));
          System.out.println(text(server, "password"));
        });
  }

  private static List<Element> elements(Element parent, String name) {
    NodeList nodes = parent.getElementsByTagName(name);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  /** Returns the text of a child element with environment variables replaced, or an empty text. */
  private static String text(Element parent, String name) {
    String text =
        elements(parent, name).stream().findFirst().map(Element::getTextContent).orElse("");
    return VARIABLE
        .matcher(text.strip())
        .replaceAll(it -> Matcher.quoteReplacement(System.getenv().getOrDefault(it.group(1), "")));
  }
}
