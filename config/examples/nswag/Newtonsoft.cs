// Keeps the numbers and timestamps inside record values exact in a client from NSwag. See docs/api.md.
using Newtonsoft.Json;

namespace Plant
{
    public partial class Client
    {
        static partial void UpdateJsonSerializerSettings(JsonSerializerSettings settings)
        {
            settings.FloatParseHandling = FloatParseHandling.Decimal;
            settings.DateParseHandling = DateParseHandling.None;
        }
    }
}
