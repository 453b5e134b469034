// Everything that a page may use.
export { ApiError, type Options, type Reply, get, ifMatch, newIdempotencyKey, request, send, url } from './api/client';
export { type ClusterNode, type Doctor, type Finding, type NodeReport, type Params, useCluster } from './api/cluster';
export { type Identity, type Role, mayRead, roles, useIdentity, useMayTrace } from './api/identity';
export { allRows, csvFromNode } from './api/lists';
export { type Loaded, refreshAll, useApi, useLoad, useQuorum } from './api/polling';
export { now, useNow } from './base/clock';
export { type Csv, type CsvColumn, toCsv } from './base/csv';
export {
  type Instant, commandWords, formatBytes, formatDate, formatDateTime, formatDuration, formatNumber, formatTime, formatUtc,
  localZone, millisecondsOf, plural, withoutSecrets,
} from './base/format';
export { compactJson, exact, jsonError, jsonFields, jsonItems, jsonLabel, parseJson, prettyJson, serializeJson } from './base/json';
export { type Parameters, type Route, href, navigate, query, setQuery, useRoute } from './base/router';
export { type Language, defineTexts, lookup, useLanguage } from './base/texts';
export { Action, type Plan, useDenial } from './ui/action';
export { Chart, type Mark, type Series } from './ui/chart';
export { Command, Copyable } from './ui/command';
export { Button, CheckField, FoldedFilters, Form, LinkButton, SelectField, TextField } from './ui/controls';
export { Dialog } from './ui/dialog';
export { Download } from './ui/download';
export { FieldView, PlainValue, type Wording, leavesOf } from './ui/fields';
export { Icon } from './ui/icon';
export { JsonDiff, JsonEditor, JsonView } from './ui/json';
export { Card, Disclosure, Facts, Grid, Page, Row, Stack, Stat, Tabs, useTitle } from './ui/layout';
export { useLeaveWarning } from './ui/leave_warning';
export { ErrorDetail, Message } from './ui/message';
export { Aging, Empty, Failure, Load, Loading } from './ui/states';
export { Badge, Notice, Progress, Status, type Tone, useTone } from './ui/status';
export { type Column, Pager, type Paging, Table, usePaging } from './ui/table';
export { toast } from './ui/toast';
export { Ago, Duration, Mono, Muted, Time } from './ui/values';
