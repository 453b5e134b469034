// The state of the cluster in one sentence, and each finding with its fix.
import {
  Ago, Aging, Badge, Card, Copyable, Disclosure, type Doctor, Failure, type Finding, Icon, LinkButton, Row, Status, type Tone,
  href, lookup, useCluster, useLanguage, useRoute, useTone,
} from '../../kit';
import { manualAddress } from '../manual';
import { Inline } from '../manual/markdown';
import * as chinese from './chinese';
import { type Place, placeOf } from './places';
import { useTexts } from './texts';

const findingsShown = 4;

/** A fix is either a command or a sentence with commands in backticks. */
const isCommand = (fix: string) => /^(mainstay|systemctl|journalctl|sudo|ssh) [^`]*$/.test(fix);

function Fix({ fix, advice }: { fix: string; advice?: string }) {
  const t = useTexts();
  const sentence = advice ?? (isCommand(fix) ? undefined : fix);
  return (
    <div className="finding-fix">
      <span className="muted">{t.fix}</span>
      <div className="stack stack-tight">
        {sentence && <p className="sentence"><Inline text={sentence} /></p>}
        {isCommand(fix) && <Copyable text={fix} />}
      </div>
    </div>
  );
}

function PlaceButton({ finding, primary }: { finding: Finding; primary: boolean }) {
  const { places } = useTexts();
  const place = placeOf(finding);
  const [page, part] = place;
  const route = useRoute();
  if (href([route.page, ...route.parts]) === href(place)) return null;
  const isAboutLetters = finding.code === 'dead-letters' || finding.code === 'declaration-missing';
  const label = page === 'nodes' && part ? places.node(part) : places[isAboutLetters ? 'letters' : page];
  return <LinkButton small kind={primary ? 'primary' : undefined} href={href(place)}>{label}</LinkButton>;
}

function FindingRow({ finding, primary = false }: { finding: Finding; primary?: boolean }) {
  const t = useTexts();
  const templates = useLanguage() === 'zh' ? lookup(chinese.findings, finding.code) : undefined;
  const [found, risk, advice] = templates?.map((template) => chinese.fill(template, finding.params)) ?? [];
  const runbook = manualAddress(finding.runbook ?? '');
  const english = `${finding.subject}: ${finding.evidence}`;
  return (
    <li className="finding">
      <Badge tone={finding.severity === 'note' ? 'neutral' : finding.severity}>{t.severities[finding.severity]}</Badge>
      <div className="stack stack-tight">
        <div>
          <p className="sentence"><strong>{found ?? english}</strong></p>
          <p className="sentence muted">{risk ?? <Inline text={`${finding.risk}.`} />}</p>
          {finding.leavesNoSpare && <p className="sentence muted">{t.noSpare}</p>}
        </div>
        <Fix fix={finding.fix} advice={advice} />
        {found && (
          <Disclosure summary={t.original}>
            <p className="sentence" lang="en">{english}</p>
            {!isCommand(finding.fix) && <p className="sentence" lang="en"><Inline text={finding.fix} /></p>}
          </Disclosure>
        )}
      </div>
      <Row>
        {runbook && <LinkButton small href={runbook}>{t.runbook}</LinkButton>}
        <PlaceButton finding={finding} primary={primary} />
      </Row>
    </li>
  );
}

export function FindingList({ findings, lead = false }: { findings: Finding[]; lead?: boolean }) {
  if (findings.length === 0) return null;
  return (
    <ul className="findings">
      {findings.map((finding, index) => (
        <FindingRow key={`${finding.code} ${finding.subject} ${index}`} finding={finding} primary={lead && index === 0} />
      ))}
    </ul>
  );
}

/** The findings that the menu counts for a page. */
export function PageFindings({ page }: { page: Place[0] }) {
  const t = useTexts();
  const { doctor } = useCluster();
  const findings = doctor.data?.findings.filter((finding) => finding.severity !== 'note' && placeOf(finding)[0] === page) ?? [];
  return findings.length === 0 ? null : <Card title={t.findings} of={doctor}><FindingList findings={findings} /></Card>;
}

function Details({ doctor }: { doctor: Doctor }) {
  const t = useTexts();
  const problems = doctor.findings.filter((finding) => finding.severity !== 'note');
  const folded = [...problems.slice(findingsShown), ...doctor.findings.filter((finding) => finding.severity === 'note')];
  return (
    <>
      <FindingList findings={problems.slice(0, findingsShown)} lead />
      {folded.length > 0 && (
        <Disclosure summary={(problems.length > findingsShown ? t.moreFindings : t.notes)(folded.length)}>
          <FindingList findings={folded} />
        </Disclosure>
      )}
      {doctor.unchecked.length > 0 && (
        <p className="verdict-unchecked">
          <Status tone="unknown">
            <strong>{t.unchecked}</strong>
            {doctor.unchecked.map(({ what, node, reason, detail }) => ` · ${t.uncheckedItem(what, node, reason, detail)}`)}
          </Status>
        </p>
      )}
    </>
  );
}

function useSentence(): [tone: Tone, sentence: string, detail?: string] {
  const t = useTexts();
  const { doctor, nodes } = useCluster();
  if (!doctor.data) return ['unknown', doctor.error ? t.unknown : t.checking];
  const { verdict, counts, findings } = doctor.data;
  if (doctor.stale) return ['unknown', t.unknown, findings.length > 0 ? t.unknownDetail : undefined];
  if (verdict === 'critical') return ['critical', t.critical(counts.critical)];
  if (verdict === 'warning') return ['warning', (nodes.data?.leader ? t.serving : '') + t.warnings(counts.warning)];
  return verdict === 'healthy' ? ['ok', t.healthy, findings.length === 0 ? t.healthyDetail : undefined] : ['unknown', t.partial];
}

export function Verdict() {
  const t = useTexts();
  const { doctor } = useCluster();
  const [wanted, sentence, detail] = useSentence();
  const tone = useTone(wanted);
  return (
    <section className={`card verdict tone-${tone}`} aria-label={t.title}>
      <div className="verdict-head">
        <Icon name={tone} />
        <div>
          <h1>{sentence}</h1>
          {detail && <p className="muted">{detail}</p>}
        </div>
        {doctor.at !== undefined && <span className="card-age">{t.checked} <Ago at={doctor.at} /></span>}
      </div>
      {doctor.data && <Aging stale={doctor.stale}><Details doctor={doctor.data} /></Aging>}
      {!doctor.data && doctor.error && <Failure error={doctor.error} retry={doctor.refresh} />}
    </section>
  );
}
