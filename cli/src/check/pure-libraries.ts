/** The popular Python libraries that can be judged without a lock file. */
import { extrasOf, type Demand } from './requirement.ts';
import { overlap, pythonRange } from './ranges.ts';

/**
 * With these extras and in these releases, a library runs on Python 3.13, and neither it nor anything that it
 * installs needs compiled code, apart from its `dependencies` in well-known.ts. A library that limits the version of
 * a built-in one, such as Pillow, does not belong here, because that limit differs between its releases.
 */
const table = `
  aiofiles>=22,<26 aiomysql>=0.2,<1 aiosqlite>=0.17,<1 alembic>=1.8,<2 amqp>=5.1,<6 annotated-doc<1
  annotated-types<1 anyio>=3.6,<5 apscheduler>=3.10,<4 arrow>=1,<2 asgiref>=3.5,<4 async-timeout>=4,<6 attrs>=21
  babel>=2.12,<3 beautifulsoup4>=4.9,<5 billiard>=4.1,<5 bleach[css]>=5,<7 blinker>=1.4,<2 bootstrap-flask>=2,<3
  boto3>=1.29,<2 botocore>=1.32,<2 bottle>=0.13,<1 cachelib<1 cachetools>=5,<9 celery[redis]>=5.3,<6 certifi>=2020
  charset-normalizer>=2,<4 click>=8,<9 click-didyoumean>=0.3,<1 click-plugins>=1.1,<2 click-repl>=0.2,<1
  colorama>=0.4,<1 crispy-bootstrap5>=0.7 defusedxml>=0.7,<1 dj-database-url>=1,<4 django>=4.2,<7
  django-cors-headers>=3.13,<5 django-crispy-forms>=2,<3 django-debug-toolbar>=4,<9 django-environ>=0.10,<1
  django-extensions>=3.2,<5 django-filter>=22 django-htmx>=1.14,<2 django-redis>=5.2,<8 django-taggit>=4,<7
  django-widget-tweaks>=1.5,<2 djangorestframework>=3.14,<4 dnspython>=2.3,<3 docutils>=0.19,<1
  email-validator>=1.3,<3 et-xmlfile>=1.1,<3 exceptiongroup>=1,<2 faker>=15 fastapi>=0.100,!=0.111.*,<1
  feedparser>=6.0.11,<7 filelock>=3.8,<5 flask[async,dotenv]>=2,<4 flask-babel>=3,<5 flask-caching>=2,<3
  flask-cors>=3.0.10,<7 flask-login>=0.6,<1 flask-mail>=0.9,<1 flask-migrate>=4,<5 flask-sqlalchemy>=3,<4
  flask-wtf[email]>=1,<2 gunicorn[gthread]>=20.1,<28 h11>=0.12,<1 h2>=4,<5 hpack>=4,<5 html5lib>=1.1,<2
  httpcore>=0.16,<2 httpx[http2]>=0.23.1,<1 humanize>=4,<5 hyperframe>=6,<7 idna>=2.10,<4 importlib-metadata>=5,<11
  iniconfig>=1,<3 itsdangerous>=2,<3 jinja2[i18n]>=3,<4 jmespath>=1,<2 kombu[redis]>=5.3,<6 loguru>=0.6,<1
  mako>=1.2,<2 markdown>=3.4,<4 markdown-it-py>=2,<5 markdown2>=2.4,<3 markupsafe>=2,<4 marshmallow>=3.15,<5 mdurl<1
  mistune>=2,<4 more-itertools>=9,<12 oauthlib>=3.2,<5 openpyxl>=3.1,<4 packaging>=21 peewee>=3.17,<5
  pg8000>=1.29,<2 platformdirs>=3,<5 pluggy>=1,<2 prompt-toolkit>=3,<4 pydantic[email,timezone]>=2,<3
  pydantic-settings>=2,<3 pygments>=2.12,<3 pyjwt>=2,<3 pymysql>=1,<2 pyparsing>=3,<4 pysocks>=1.7,<2
  pytest>=7.4,<10 python-dateutil>=2.8,<5 python-decouple>=3.6,<4 python-dotenv[cli]>=0.19,<2
  python-multipart>=0.0.6,<1 python-slugify>=6,<10 pytz>=2020 pyyaml>=6.0.1,<7 redis>=4.2,<9
  requests[socks]>=2.26,<3 requests-oauthlib>=1.3,<3 rich>=13,<16 s3transfer>=0.7,<1 setuptools>=68
  shellingham>=1.3,<2 six>=1.16,<2 sniffio>=1.2,<2 soupsieve>=2,<5 sqlalchemy[asyncio]>=2.0.31,<3 sqlparse>=0.4,<1
  starlette>=0.27,<2 tabulate>=0.9,<1 tenacity>=8,<10 text-unidecode>=1.3,<2 tinycss2>=1.1,<2 toml>=0.10,<1
  tomli>=2,<3 tomlkit>=0.11,<1 tornado>=6.2,<7 tqdm>=4.60,<5 typer>=0.9,<1 typing-extensions>=4.12,<5
  typing-inspection<1 tzdata>=2020 tzlocal>=5,<6 unidecode>=1.3,<2 urllib3[socks]>=1.26.5,<3
  uvicorn[standard]>=0.20,<1 vine>=5,<6 waitress>=2.1,<4 wcwidth>=0.2,<1 webencodings>=0.5,<1 websockets>=11,<18
  werkzeug>=2,<4 wheel>=0.38,<1 whitenoise>=6,<7 wsproto>=1,<2 wtforms[email]>=3,<4 xmltodict>=0.13,<2 zipp>=3.8,<5`;

const libraries = new Map(
  Array.from(table.matchAll(/([\w-]+)(\[\S+\])?(\S+)/g), ([, name, extras = '', versions = '']) => [
    name,
    { extras: extrasOf(extras), versions },
  ]),
);

/** Whether the table covers all that is demanded of a library. One from a URL or a path may be a fork. */
export function isKnownPure(name: string, demands: readonly Demand[]): boolean {
  const known = libraries.get(name);
  return (
    known !== undefined &&
    demands.every(
      ({ location, extras }) =>
        location === undefined && extras.every((extra) => known.extras.includes(extra)),
    ) &&
    overlap([pythonRange(known.versions), ...demands.map(({ range }) => range)])
  );
}
