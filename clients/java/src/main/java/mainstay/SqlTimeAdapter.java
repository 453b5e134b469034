package mainstay;

import com.google.gson.Gson;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.sql.Time;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;

/** Stores a time of day as ISO 8601 text. Gson would use the locale's words for AM and PM, and drop the milliseconds. */
final class SqlTimeAdapter extends TypeAdapter<Time> {
    @Override
    public void write(JsonWriter writer, Time value) throws IOException {
        LocalTime time = value.toLocalTime().with(ChronoField.MILLI_OF_SECOND, Math.floorMod(value.getTime(), 1000L));
        writer.value(DateTimeFormatter.ISO_LOCAL_TIME.format(time));
    }

    @Override
    public Time read(JsonReader reader) throws IOException {
        LocalTime time = LocalTime.parse(reader.nextString());
        return new Time(Time.valueOf(time).getTime() + time.get(ChronoField.MILLI_OF_SECOND));
    }

    /** Compares the class name, so that the client also runs without the module java.sql. */
    static final class Factory implements TypeAdapterFactory {
        @Override
        @SuppressWarnings("unchecked")
        public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
            return type.getRawType().getName().equals("java.sql.Time") ? (TypeAdapter<T>) new SqlTimeAdapter().nullSafe() : null;
        }
    }
}
