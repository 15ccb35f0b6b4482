"""The long texts of `pillars homework --help`, which are the reference for each command.

`__main__.py` imports this file by itself, before it knows which course's package to use.
"""

OVERVIEW = """\
A week's homework is called a set. For a course on Moodle, a typical week looks
like this:

  pillars homework new ~/course class.csv          (once)
  pillars homework assign ~/course hw-queues
  pillars homework hand-out ~/course hw-queues worksheet.csv
  pillars homework grade ~/course hw-queues submissions.zip
  pillars homework formgrader ~/course
  pillars homework grade ~/course hw-queues
  pillars homework hand-back ~/course hw-queues

`pillars homework COMMAND --help` has the details of each command.

The folder of a course, which only your account can open. Give students only
their own folders in `handouts` and `feedback`.

  handouts/STUDENT     the notebooks to solve
  feedback/STUDENT     the points and their reasons, as web pages
  outbox               the archives of `hand-out` and `hand-back`
  seed.txt             the private seed
  students.json        the class
  instances            each student's data
  identities.json      all known IDs, emails and usernames
  class-list.json      the latest class list
  submitted            everything that was handed in
  decisions.json       your choices with --count and --ignore
  uploaded.json        the grades that the class lists have shown, and those
                       that Pillars has written
  made.json            the tables, reports and archives that Pillars has made
  hidden.txt           paths outside the course that submissions must not read
  visible.txt          paths in your home folder that submissions may read, if
                       you create this file
  needs.txt            the assignments that need the network or environment
                       variables, if you create this file
  pillars_isolation    the isolation of submissions, which each command renews
  backups              the course before each upgrade
  solutions            the notebooks that `solve` writes
  homework             the program that draws, solves and marks the tasks;
                       sets/__init__.py explains how to change or add a set
  source, release      the ordinary assignments, and an empty outline of each
                       set for nbgrader
  nbgrader.log         nbgrader's messages

If a file of your own, or one that you have edited, has the name of a table,
report or archive that Pillars must write, it is kept as old-1-NAME.
"""

NEW = """\
The class list:
  Use the gradebook that Canvas, Moodle or Blackboard exports. Canvas's row
  "Points Possible" and the platforms' test students are not enrolled. A list
  of your own either has one name on each line or is a CSV file with headings:

    First name;Last name;Student ID
    José;Núñez;104711

  The headings Name, First name, Last name, ID, Username and Email are
  recognised in their usual spellings, and other columns are ignored. Columns
  may be separated by commas, semicolons or tabs. The text may be in UTF-8,
  UTF-16 or Windows-1252; for any other encoding, use --encoding.

How students are identified:
  A student is identified by the ID, or else by the email, or else by the name,
  in any letter case. Two students with the same name therefore need IDs,
  emails or usernames. The same seed and identity always give the same tasks.
  The command prints each student's folder, which is named after the ID, or
  after the name without accents and punctuation.

Latecomers:
  Repeat `new` with a newer list, and then run `assign`. Nobody is removed, and
  no handout is replaced. A returning student is recognised by any ID, email or
  username that an earlier list contained, and keeps the same folder and tasks.
  If a match is uncertain, for example because the name is the same but the
  email differs, `new` enrols nobody and asks you to decide with --same or
  --different. `--same all` accepts every match that has only one candidate.

Grades in the list:
  If a newer list shows that a grade has arrived on the platform, or that you
  have entered something else there, `new` removes that row from the tables
  that `grade` has written. `grade --help` has the details.

The seed:
  `new` draws a random seed. To use your own, first write at least 20
  characters to COURSE/seed.txt.

Adding homework to a course from an earlier version:
  Rename the course's nbgrader_config.py, run `new`, and copy your own settings
  to the new file. The course keeps its assignments and grades.
"""

HAND_OUT = """\
The archive is written to COURSE/outbox. It contains the files of the whole
class, so never post it where students can download it. A student whose account
cannot be identified with certainty is left out and listed with the reason.

Moodle:
  1. In the assignment's settings, turn on the feedback types "Feedback files"
     and "Offline grading worksheet".
  2. Download the assignment's grading worksheet and give it as FILE. This does
     not change your class list.
  3. In the assignment's submissions, choose "Upload multiple feedback files in
     a zip". Moodle lists which student gets which file and asks you to
     confirm.

  This bulk upload is meant for feedback, so students find their handouts among
  their feedback files. Do not hide the assignment's grades or use a marking
  workflow, because either can hide these files too.

  Moodle finds a student by the participant number in a file's name, such as
  4711 in ada_4711_assignsubmission_file_hw-queues.ipynb. Every assignment has
  its own numbers, so with the worksheet of another assignment Moodle says "No
  changes". While submissions are anonymous, the worksheet has no names and
  Pillars cannot use it.

  An upload changes the time at which a student's grade was last modified. If
  you import grades as a worksheet, download that worksheet after you have
  uploaded the handouts. If your Moodle is not in English, it may be unable to
  read its own dates in the worksheet, and then skips every row as outdated. In
  that case, tick "Allow updating records that have been modified more recently
  in Moodle than in the spreadsheet" when you import the grades.

Canvas:
  Canvas accepts a file only if its name contains the student's ID and the
  number of a file in that student's submission. It therefore cannot deliver
  handouts to students who have handed in nothing. As a workaround, create an
  assignment that is worth 0 points, in which each student hands in any small
  file with the name homework.ipynb. Do not display its grade as "Not Graded",
  because such an assignment accepts no files. Download these submissions once,
  and give the download as FILE each week:

    pillars homework hand-out ~/course hw-queues placeholders.zip

  Upload the archive to that assignment with "Re-Upload Submissions". Your
  class list must be Canvas's gradebook. Each handout arrives as a comment, and
  Canvas hides comments for as long as it hides the grade. So set the
  assignment's grade posting policy to "Automatically" before you upload.

JupyterHub on one machine:
  With --hub, the archive is also a small Python program, which needs neither
  your course nor the solvers. Copy it to the hub, run it there, and delete it
  afterwards:

    sudo python3 hw-queues-handouts-jupyterhub.zip

  The program copies each student's file to ~/homework in that student's home.
  The class list must have the hub's usernames under "Username" or "SIS Login
  ID". Only accounts in the group `students` get files, unless you give the
  program another group with --group NAME.

  The program writes with the student's permissions, and only the student can
  read the file. It refuses a ~/homework that is a symbolic link. It never
  replaces a file, so you can run it again for latecomers. It does not work on
  Kubernetes, where each home is a separate volume.

Blackboard and other platforms:
  There is no archive for these. Give each student their folder in
  COURSE/handouts.
"""

HAND_BACK = """\
The feedback has your latest marks and comments. It also shows the right
answers, so send it only after the deadline. The archive is written to
COURSE/outbox. It contains the files of the whole class, so never post it where
students can download it.

Who is left out:
  The command lists every student whom it leaves out, with the reason. It
  leaves out a student whose grade waits for your decision, whose latest
  notebook has not been graded, or whose account is uncertain. For example, the
  name inside a notebook is enough to grade it, but not to send feedback to the
  account that handed it in, because the notebook may be a copy. No feedback is
  sent on a notebook from `solve`, because its written answer is the marking
  guide.

Moodle:
  Upload the archive as `hand-out --help` describes. The participant numbers
  come from the downloaded submissions, in which each student may have a folder
  or single files. If two students have the same name, or the download was
  anonymous, also give the grading worksheet as FILE. If you import grades as a
  worksheet, do so before you upload the feedback, because an upload changes
  the time at which a grade was last modified.

Canvas:
  Open the assignment and choose "Re-Upload Submissions". Each student gets a
  comment with a file, to which Canvas gives the name of the file that the
  student handed in. The feedback is therefore a notebook instead of a web
  page, and it is inside a zip archive if the student handed in an archive. Do
  not use a group assignment, in which the whole group gets each comment.
  Anonymous grading is not supported. If the assignment's grade posting policy
  is "Manually", students see the feedback only after you post the grades.

JupyterHub on one machine:
  Add --hub, and run the archive on the hub as `hand-out --help` describes.
  Newer feedback does not replace a file that is already there, but gets a
  number, as in hw-queues-feedback-2.html.

Blackboard and other platforms:
  There is no archive for these. Give each student their folder in
  COURSE/feedback.
"""

GRADE = """\
The command copies the zip archives, folders and notebooks that you name to
COURSE/submitted, and then grades everything there that has changed. You can
also save a notebook there yourself, as STUDENT/SET/SET.ipynb. No submission can
read the course, your home folder, or a file that you have given to a command.

Whose submission it is:
  Pillars recognises the student from a file's path, and the set from the
  file's content. It understands the paths of Canvas, Moodle and Blackboard,
  and any folder whose name contains the student's full name, as those of ILIAS
  and Brightspace do. Each notebook also names the student for whom it was
  made. That name decides if the path fits several students or none, as with
  Moodle's anonymous submissions. If the path contradicts the notebook, or two
  submissions belong to one student, the grade waits for your decision.

  For Canvas, Moodle and Blackboard, a later download replaces an earlier one,
  as does a later attempt on Blackboard. Each replacement is listed. Downloads
  count in the order in which you first name them, so name the oldest first.

What needs a look:
  The command ends with a list of everything that it could not decide, and
  saves the list as needs-a-look.txt. Each file in the list has a short code
  for --count and --ignore. The course remembers your decisions.

  In these cases, no table gets a row for the student:

    missing work                       there is nothing to do
    an unmarked written answer, also   mark it in the Formgrader
      one in an added cell
    a grade that has changed since     see "Changing a grade" below
      it was written
    an excusal, or a grade that        --overwrite SET=STUDENT, if you want
      Pillars did not write              to replace it
    a second notebook, or another      --count CODE or --ignore CODE
      student's
    a notebook of an unknown student   --count CODE=STUDENT
    a damaged notebook or archive      get it again, or --ignore CODE

  In these cases, the table has the points that were awarded:

    another file, such as a PDF        look at it, then --ignore CODE
    an answer that is unreadable or    change the mark in the Formgrader,
      is in another cell                 if you wish
    a timeout                          --again, if the limit by the clock
                                         ended it on a busy machine

  After a damaged file or an unknown student, the command grades the other
  submissions and exits with status 1. It ignores Jupyter's checkpoints and
  files such as .DS_Store.

The tables for the platform:
  Each grade is written once. A run that has new grades writes them to
  upload.csv, and those of a second set, such as hw-cap, to upload-hw-cap.csv.
  The tables of earlier runs are kept as upload-1.csv, upload-2.csv and so on.
  A run without new grades writes no table, and leaves upload.csv in place.

  The command lists the tables, oldest first. Import each of them once, in that
  order. Suppose that you import Ada's grade and then deduct a point for late
  work on the platform. When you grade Ben a week later, the new table has only
  his row, so your deduction stays. Had you not imported Ada's table yet, you
  would now find it as upload-1.csv.

  A table contains only grades that Pillars has computed, and the columns of
  your class list that identify their students. A student without a grade has
  no row, because Canvas and Moodle erase a grade when they import a blank
  cell. The file is in UTF-8, and has decimal commas if your list uses
  semicolons. Nothing is deducted for late work.

  A set's grades go under the heading that contains the set's name, or else
  into a new column. To use another column, say so once, as in --column
  'hw-queues=Homework 1'.

Grades that are already on the platform:
  Pillars knows the platform only from your class list. If a student's cell has
  an excusal, or a grade that Pillars did not write, the student gets no row
  and is listed for you instead, with the points and the option that would
  upload them. A cell that says "Needs Grading" counts as empty.

  If you excuse or grade a student by hand before you have imported a grade for
  that student and set, export the gradebook again and give it to `new`. That
  removes the row from its table. `new` also removes the rows that have
  arrived, and a table that has no rows left.

Changing a grade:
  A new mark, a second submission or an upgrade can change a grade that is in a
  table already. You may have imported that table and entered something else
  since, so the command lists the change instead of writing it. Export the
  gradebook, give it to `new`, and repeat `grade`. Each changed grade whose old
  value is still on the platform then goes into a new table, which you should
  import right away. A list counts for this only if you give it after the
  change, and only the first time that you give its file.

  If you know that there is nothing to lose, for example because you have not
  imported the old grade yet, add --overwrite SET=STUDENT instead.

If an import has failed, or a table is lost:
  Export the gradebook, give it to `new`, and run `grade` with --repeat SET.
  This writes every grade of the set that differs from the list, except where
  the list has an excusal or a grade that Pillars did not write.

Importing into Moodle:
  If your class list is the gradebook's export, use the gradebook's "Import".
  The tables omit the column "Last downloaded from this course", with which
  Moodle would refuse a second import.

  If your class list is an assignment's grading worksheet, use "Upload grading
  worksheet". The points go under "Grade". A worksheet belongs to one
  assignment, so give each week's worksheet to `new`, and name the set when you
  run `grade`. Moodle skips a student whose grade has changed since the
  download. To bring the dates in the tables up to date, download the worksheet
  again and give it to `new`. If Moodle is not in English and still skips the
  rows, tick "Allow updating records that have been modified more recently in
  Moodle than in the spreadsheet".

Tables that you must not import:
  grades.csv is nbgrader's table for your own records. It has a row for each
  student and assignment, with 0 for missing work. An earlier one that differs
  from the new one is kept as grades-1.csv, and so on. A file upload-N.csv that
  the command does not list is from an earlier version, and is out of date.

  In all tables, a name such as =1+1 gets an apostrophe in front, so that a
  spreadsheet shows it as text. In grades.csv and the Formgrader, angle
  brackets in names become ‹ and ›.

Limits:
  A student's cell may use 30 seconds of processor time, counting the compiler
  and all threads, and ten times as long by the clock. The setting is
  c.Execute.timeout in the course's nbgrader_config.py. The largest file is 50 MB.
  An archive may have 10,000 files, 1,000 MB when unpacked, and one level of
  archives inside it. Archives are read in memory, so nothing is ever written
  to the paths in them.
"""

SOLVE = """\
Each notebook has the right answers for one student's data, and the marking
guide in place of the written answer.
"""

UPGRADE = """\
A course keeps its own tasks and markers, the code that awards points, so
updating Pillars changes neither. They are the folder `sets` and the modules
execution, grading, limits, marking, notebook, submission and task in
COURSE/homework. The installed version collects the submissions and writes the
tables and archives, even without an upgrade.

The isolation of submissions does not wait for an upgrade either. Every command
renews it, and so does this one before anything else, even if it then refuses
the new markers. It also renews a course that you grade with plain nbgrader.
Your settings in nbgrader_config.py are kept.

The command then tries the new markers on all submissions, shows the grades
that would change, and asks whether to continue. If so, it copies the course,
except for `submitted`, to COURSE/backups/1, replaces COURSE/homework, and runs
`grade`. Tasks, handouts, settings, manual marks and comments are kept. To go
back, restore `homework`, `gradebook.db` and `autograded` from the backup.

Your own edits in COURSE/homework remain only in the backup. A course that has
a set of your own, or a set with other parts or points, keeps its markers.

Courses from version 0.4.0:
  Such a course has no upload.csv until you upgrade it. After the upgrade, give
  the platform's class list to `new` once more, so that upload.csv gets the
  platform's format.
"""

FORMGRADER = """\
Below each written answer, the Formgrader shows the marking guide for that
student's data. The guide is added when the page is served and is never saved,
so it cannot appear in any feedback. A Formgrader that you start with `jupyter
lab` does not show the guide.

After marking, repeat `grade` to add your points to the tables. The Formgrader
may stay open meanwhile.

The Formgrader's overview counts only the notebooks that you have saved as
submitted/STUDENT/SET yourself. "Manual Grading" has all notebooks, listed
under their set.
"""

NBGRADER = """\
Every course also contains the assignments, steps and labs that are the same
for all students. This command lets you grade them without installing nbgrader
yourself:

  pillars homework nbgrader ~/course generate_assignment queues
  pillars homework nbgrader ~/course autograde queues

The top of the course's nbgrader_config.py explains how to write an assignment
of your own.
"""

DETAILS = {
    "new": NEW,
    "hand-out": HAND_OUT,
    "hand-back": HAND_BACK,
    "grade": GRADE,
    "solve": SOLVE,
    "upgrade": UPGRADE,
    "formgrader": FORMGRADER,
    "nbgrader": NBGRADER,
}
