// Words for the unit codes of UN/ECE Recommendations 20 and 21.
import { lookup, useLanguage } from '../../kit';

type Words = [chinese: string, one: string, many?: string];

const piece: Words = ['件', 'piece', 'pieces'];

/** Recommendation 20 also has each of these codes with an X before it. */
const packages: Record<string, Words> = {
  BA: ['大桶', 'barrel', 'barrels'], BE: ['捆', 'bundle', 'bundles'], BG: ['袋', 'bag', 'bags'], BO: ['瓶', 'bottle', 'bottles'],
  BX: ['盒', 'box', 'boxes'], CA: ['罐', 'can', 'cans'], CR: ['板条箱', 'crate', 'crates'], CS: ['箱', 'case', 'cases'],
  CT: ['纸箱', 'carton', 'cartons'], DR: ['桶', 'drum', 'drums'], PK: ['包', 'pack', 'packs'],
  PX: ['托盘', 'pallet', 'pallets'], RL: ['盘', 'reel', 'reels'], RO: ['卷', 'roll', 'rolls'], TU: ['管', 'tube', 'tubes'],
};

const units: Record<string, Words> = {
  C62: piece, EA: piece, H87: piece, NAR: piece, PCE: piece,
  PR: ['对', 'pair', 'pairs'], SET: ['套', 'set', 'sets'], DZN: ['打', 'dozen'], GRO: ['罗', 'gross'], PF: ['托盘', 'pallet', 'pallets'],
  CEN: ['百件', 'hundred'], MIL: ['千件', 'thousand'],
  MGM: ['毫克', 'mg'], GRM: ['克', 'g'], KGM: ['千克', 'kg'], TNE: ['吨', 't'], ONZ: ['盎司', 'oz'], LBR: ['磅', 'lb'],
  STN: ['短吨', 'short ton', 'short tons'],
  MMT: ['毫米', 'mm'], CMT: ['厘米', 'cm'], MTR: ['米', 'm'], KMT: ['千米', 'km'], INH: ['英寸', 'in'], FOT: ['英尺', 'ft'], YRD: ['码', 'yd'],
  CMK: ['平方厘米', 'cm²'], MTK: ['平方米', 'm²'], FTK: ['平方英尺', 'ft²'],
  MLT: ['毫升', 'mL'], LTR: ['升', 'L'], CMQ: ['立方厘米', 'cm³'], MTQ: ['立方米', 'm³'], GLL: ['美制加仑', 'US gal'],
  SEC: ['秒', 's'], MIN: ['分钟', 'min'], HUR: ['小时', 'h'], DAY: ['天', 'day', 'days'], KWH: ['千瓦时', 'kWh'],
};

/** Returns a function that words a unit, in the singular for a quantity of 1. An unknown code stays as it is. */
export function useUnit(): (code: string | undefined, quantity?: string) => string {
  const language = useLanguage();
  return (code = '', quantity = '') => {
    const [chinese, one, many] = lookup(units, code) ?? lookup(packages, code.replace(/^X/, '')) ?? [code, code];
    if (language === 'zh') return chinese;
    return /^-?1(\.0+)?$/.test(quantity) ? one : many ?? one;
  };
}
