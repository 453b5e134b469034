package mainstay;

import com.google.gson.JsonObject;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** A balance of a ledger, or the total of a group of balances. */
public final class Balance {
    private final Map<String, String> dimensions = new LinkedHashMap<>();
    private final BigDecimal quantity;

    Balance(JsonObject row) {
        quantity = new BigDecimal(row.get("quantity").getAsString());
        for (String name : row.keySet()) {
            if (!name.equals("quantity") && !name.equals("revision")) {
                dimensions.put(name.equals("dimensions[revision]") ? "revision" : name, row.get(name).getAsString());
            }
        }
    }

    public Map<String, String> getDimensions() { return Collections.unmodifiableMap(dimensions); }

    public BigDecimal getQuantity() { return quantity; }
}
