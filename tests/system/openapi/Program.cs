// Uses a restored cluster through the client that NSwag generates. The argument is a node's URL.
// It prints a long decimal number as it returns from a record.
using Plant;

var client = new Client(new HttpClient(new HttpClientHandler { UseProxy = false })) { BaseUrl = args[0] };
const string key = "螺栓 M8/1";

// Declarations send only the fields that are set.
await client.DeclareCollectionAsync(collection: "parts", body: new() { Conflict = DeclarationConflict.Keep_both });
await client.DeclareCollectionAsync(collection: "parts", body: new() { Limits = new() { Records = 100 } });
Equal(DeclarationConflict.Keep_both, (await client.GetCollectionAsync("parts")).Declaration.Conflict);
await client.DeclareCollectionAsync(collection: "stock", body: new()
{
    Kind = DeclarationKind.Ledger,
    Ledger = new() { Dimensions = ["item", "location"], Scale = 3 },
});

// Records, with null values, history and deletions.
var first = await client.PutRecordAsync("first", "parts", key, idempotency_Key: "op-1");
Equal(true, first.Revision > uint.MaxValue && first.Version > uint.MaxValue);
var written = (await client.GetHistoryAsync("parts", key)).Versions.Single().Time;
await Task.Delay(20);
var second = await client.RunTransactionAsync(new() { Operations = [new() { Put = new() { Collection = "parts", Key = key } }] });
Equal(null, await client.GetRecordAsync("parts", key));
Equal(null, (await client.ListRecordsAsync("parts")).Records.Single().Value);
Equal("first", $"{await client.GetRecordAsync("parts", key, revision: first.Revision)}");
Equal("first", $"{await client.GetRecordAsync("parts", key, at: written.ToOffset(TimeSpan.FromHours(8)).ToString("o"))}");
await client.DeleteRecordAsync("parts", key, if_Match: $"\"{second.Results.Single().Version}\"");
Equal(true, (await client.ListRecordsAsync("parts", deleted: true)).Records.Single().Deleted);

// Actions return a plan, 200 or 201.
Equal(WrittenOrPlanAction.Create, (await client.RestoreRecordAsync(new() { At = written }, "parts", key, dry_run: true)).Action);
var restored = await client.RestoreRecordAsync(new() { Revision = first.Revision }, "parts", key, if_None_Match: "*");
Equal(true, restored.Created);
Equal(AdminResultOrPlanAction.Drain, (await client.DrainNodeAsync(1, dry_run: true)).Action);
Equal("wms", (await client.ReconcileAsync("wms", body: new() { Name = "orders" })).Adapter);
Equal(Role.Writer, (await client.MakeTokenAsync(new() { Name = "wms", Role = Role.Writer })).Role);

// Ledgers, transactions and batches.
await client.PostEntriesAsync(new()
{
    Id = "R-1",
    Quantity = "5.5",
    From = new() { ["location"] = "SUPPLIER" },
    To = new() { ["location"] = "R1" },
    AdditionalProperties = { ["item"] = "A" },
}, "stock");
var position = new Dimensions { ["item"] = "A", ["location"] = "R1" };
Equal("5.500", (await client.ListBalancesAsync("stock", position)).Balances.Single().Quantity);
Equal("R-1", (await client.ListEntriesAsync("stock")).Entries.Single().Id);
var transaction = new Transaction
{
    Conditions = [
        new() { Collection = "parts", Key = key, Version = restored.Version },
        new() { Collection = "parts", Key = "B", Absent = true },
        new() { Ledger = "stock", At = position, At_least = "5" }],
    Operations = [new() { Put = new() { Collection = "parts", Key = "B", Value = new { size = 7 } } }],
};
await client.RunTransactionAsync(transaction);
try
{
    await client.RunTransactionAsync(transaction);
    throw new Exception("the condition was not sent");
}
catch (ApiException<Problem> refused)
{
    Equal("/conditions/1", refused.Result.Pointer);
}
await client.PatchRecordAsync(new { size = 8 }, "parts", "B");
Equal("B", (await client.ListRecordsAsync("parts", where: new Dictionary<string, string> { ["where[/size]"] = "8" })).Records.Single().Key);
var batch = await client.RunBatchAsync(new() { Operations = [new() { Put = new() { Collection = "parts", Key = "C", Value = null } }] });
Equal(201, batch.Outcomes.Single().Status);

// The feed and actors.
var changes = (await client.WatchChangesAsync(first.Revision, collection: "parts")).Changes;
Equal("Put Delete Put Put Put Put", string.Join(" ", changes.Select(change => change.Type)));
Equal(null, await client.CallActorAsync("counter", key, "forget"));
var stored = await client.CallActorAsync("counter", key, "add", "respond-async", null, "call-1", body: new { amount = 2 });
Equal(true, $"{stored}".Contains("call-1"));

// Every other response that can be read with these names must fit its generated class.
var names = new Dictionary<string, object>
{
    ["collection"] = "parts", ["key"] = key, ["kind"] = "counter", ["id"] = "call-1", ["operation"] = "op-1",
    ["adapter"] = "wms", ["service"] = "backup", ["node"] = 1L,
};
var read = 0;
foreach (var method in typeof(Client).GetMethods().Where(one => one.Name.StartsWith("Get") || one.Name.StartsWith("List")))
{
    if (!method.Name.EndsWith("Async") || !method.GetParameters().All(one => one.IsOptional || names.ContainsKey(one.Name))) continue;
    try
    {
        await (Task)method.Invoke(client, method.GetParameters().Select(one => one.IsOptional ? Type.Missing : names[one.Name]).ToArray());
        ++read;
    }
    catch (ApiException<Problem> refused) when (refused.StatusCode < 500)
    {
        Console.Error.WriteLine($"{method.Name}: {refused.Result.Detail}");
    }
}
if (read < 30) throw new Exception($"only {read} operations were read");

await client.PutRecordAsync(1234567890.123456789m, "parts", "exact");
Console.WriteLine(FormattableString.Invariant($"{await client.GetRecordAsync("parts", "exact")}"));

static void Equal<T>(T expected, T actual)
{
    if (!Equals(expected, actual)) throw new Exception($"expected {expected}, but got {actual}");
}
