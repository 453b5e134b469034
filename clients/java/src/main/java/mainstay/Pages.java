package mainstay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Collections;
import java.util.Iterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Fetches the pages of a listing on demand. More pages can follow an empty one. */
final class Pages extends Spliterators.AbstractSpliterator<JsonObject> {
    private final MainstayClient client;
    private final Request request;
    private final String field;
    private Iterator<JsonElement> rows = Collections.emptyIterator();
    private boolean hasMorePages = true;

    private Pages(MainstayClient client, Request request, String field) {
        super(Long.MAX_VALUE, ORDERED);
        this.client = client;
        this.request = request.query("limit", 1000);
        this.field = field;
    }

    static <T> Stream<T> stream(MainstayClient client, Request request, String field, Function<JsonObject, T> reader) {
        return StreamSupport.stream(new Pages(client, request, field), false).map(reader);
    }

    @Override
    public boolean tryAdvance(Consumer<? super JsonObject> action) {
        while (!rows.hasNext()) {
            if (!hasMorePages) {
                return false;
            }
            JsonObject page = client.run(request, Response::object);
            rows = page.getAsJsonArray(field).iterator();
            hasMorePages = !page.get("next").isJsonNull();
            request.query("after", Json.string(page, "next", null));
        }
        action.accept(rows.next().getAsJsonObject());
        return true;
    }
}
