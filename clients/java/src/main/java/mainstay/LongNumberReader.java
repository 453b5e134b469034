package mainstay;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gson rejects some valid numbers with more than 20 digits, so one such record would block a listing or the feed.
 * This reader shows Gson a placeholder for each long number, and then returns the original digits.
 */
final class LongNumberReader extends JsonReader {
    private static final String PLACEHOLDER = "0.000000000000000000";
    private static final Pattern STRING_OR_NUMBER =
        Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|(-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?)");

    private final Iterator<String> originals;

    private LongNumberReader(String text, List<String> originals) {
        super(new StringReader(text));
        this.originals = originals.iterator();
    }

    static JsonReader of(String text) {
        List<String> originals = new ArrayList<>();
        StringBuffer shortened = new StringBuffer();
        Matcher token = STRING_OR_NUMBER.matcher(text);
        while (token.find()) {
            if (token.end(1) - token.start(1) >= PLACEHOLDER.length()) {
                originals.add(token.group());
                token.appendReplacement(shortened, " " + PLACEHOLDER + " ");
            }
        }
        return new LongNumberReader(originals.isEmpty() ? text : token.appendTail(shortened).toString(), originals);
    }

    @Override
    public String nextString() throws IOException {
        boolean isNumber = peek() == JsonToken.NUMBER;
        String text = super.nextString();
        return isNumber && text.equals(PLACEHOLDER) ? originals.next() : text;
    }
}
